import { WrongValue } from "../../../base/settingValue.ts";
import { CommandError } from "../../terminal/commandError.ts";
import { brokerAddresses } from "./hostSettings.ts";

/** The default for `--at`: the brokers of `chronik demo`. */
export const ADDRESSES_DEFAULT = "127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094";

/** Parses an option whose value is a list of broker addresses. */
export function readAddresses(option: string, text: string): readonly string[] {
  try {
    return brokerAddresses(text);
  } catch (error) {
    if (!(error instanceof WrongValue)) throw error;
    throw new CommandError(`${option} ${error.message}.`, 2);
  }
}
