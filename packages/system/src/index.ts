export { cannotListen } from "./errors/cannot-listen.js";
export { CommandError, type CommandErrorCode, type CommandErrorOptions } from "./errors/command-error.js";
export { codeOf, describeFailure, type Failure } from "./errors/describe-failure.js";
export { EXIT_CODE, EXIT_CODE_HELP, type ExitCode } from "./errors/exit-code.js";
export { systemFailure, systemReason } from "./errors/system-reason.js";
export { allowsColour } from "./text/allows-colour.js";
export { formatBytes, formatCount, formatDuration, formatEntries } from "./text/quantity.js";
export { formatAddress } from "./text/socket-address.js";
export { textLines } from "./text/text-lines.js";
