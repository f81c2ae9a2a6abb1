/**
 * The admin console: parses commands and formats their results.
 *
 * @module
 */

export { adminText } from "./console/adminText.ts";
export {
  ADMIN_FLAGS,
  COMMAND_HELP,
  formatAdminCommand,
  parseAdminCommand,
} from "./console/commandLine.ts";
export type { CommandParsed } from "./console/commandLine.ts";
