import { isError } from "@concordat/storage/internal";
import { CommandError } from "./command-error.js";
import { codeOf } from "./describe-failure.js";
import { EXIT_CODE } from "./exit-code.js";

/**
 * Creates the error for a listen address that is unavailable. `key` is the server.toml key or the option that set the
 * address.
 */
export const cannotListen = (address: string, key: string, cause: unknown): CommandError => {
  const code = codeOf(cause) ?? "";
  const [reason, remedy] = REASONS[code] ?? [isError(cause) ? cause.message : code, "Choose another address"];
  return new CommandError(`Cannot listen on ${address}: ${reason}.`, {
    exitCode: code === "EACCES" ? EXIT_CODE.denied : EXIT_CODE.failed,
    code: "cannot_listen",
    remedy: `${remedy} (${key.startsWith("--") ? key : `${key} in server.toml`}).`,
    cause,
  });
};

const REASONS: Readonly<Record<string, readonly [string, string]>> = {
  EADDRINUSE: ["the address is already in use", "Stop the process that is using it, or choose another address"],
  EADDRNOTAVAIL: ["this machine does not have that address", "Choose one of this machine's addresses"],
  EACCES: ["permission denied", "Choose a port above 1023"],
  ENOTFOUND: ["the host name does not resolve", "Choose one of this machine's addresses"],
};
