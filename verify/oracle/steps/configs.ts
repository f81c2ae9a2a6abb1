/** The steps that describe and alter configs. */
import type { Struct } from "../protocol/codec.ts";
import { send, settle } from "./steps.ts";
import type { SendOptions, Step, Steps } from "./steps.ts";

export type Configs = Readonly<Record<string, string | null>>;

export const [SET, DELETE, APPEND, SUBTRACT] = [0, 1, 2, 3];

const ofType = (resourceType: number) => (resourceName: string) => ({ resourceType, resourceName });
export const ofTopic = ofType(2);
export const ofBroker = ofType(4);
export const ofLogger = ofType(8);
export const ofGroup = ofType(32);

export function entries(configs: Configs): Struct[] {
  return Object.entries(configs).map(([name, value]) => ({ name, value }));
}

export function describe(resource: Struct, keys: string[] | null, options?: SendOptions): Step {
  const resources = [{ ...resource, configurationKeys: keys }];
  return send("DescribeConfigs", 4, { resources, includeSynonyms: true }, options);
}

export function alter(resource: Struct, configOperation: number, changes: Configs): Steps {
  const configs = entries(changes).map((config) => ({ ...config, configOperation }));
  return [send("IncrementalAlterConfigs", 1, { resources: [{ ...resource, configs }] }), settle];
}

export function replace(resource: Struct, configs: Configs): Steps {
  return [
    send("AlterConfigs", 2, { resources: [{ ...resource, configs: entries(configs) }] }),
    settle,
  ];
}
