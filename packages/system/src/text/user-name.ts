import { userInfo } from "node:os";

/**
 * Returns the name of the person who runs this process. Under `sudo`, that is the user who ran `sudo`, because commands
 * often have to run as the daemon's user.
 *
 * @internal
 */
export const userName = (): string => {
  try {
    return process.env.SUDO_USER || userInfo().username;
  } catch {
    // A container may run under a user ID that has no name.
    return String(process.getuid?.() ?? "unknown");
  }
};
