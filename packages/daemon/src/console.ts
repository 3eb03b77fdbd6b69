// This entry point is kept for backward compatibility. New code should import from @concordat/system.

export {
  allowsColour,
  CommandError,
  type CommandErrorCode,
  type CommandErrorOptions,
  cannotListen,
  codeOf,
  describeFailure,
  EXIT_CODE,
  EXIT_CODE_HELP,
  type ExitCode,
  type Failure,
  formatAddress,
  formatBytes,
  formatCount,
  formatDuration,
  formatEntries,
  systemReason,
} from "@concordat/system";
export { VERSION } from "./version.js";
