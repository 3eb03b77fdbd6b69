/**
 * Builds the help text for a damaged file. `action` says what to do. `command` receives the quoted file name, and
 * returns a POSIX command that performs the action.
 */
export type Repair = (action: string, command: (file: string) => string) => string;

/**
 * Returns the function that builds help text for the given shell. For PowerShell, the text includes no command, because
 * Windows lacks the required tools.
 */
export const repairFor =
  (file: string, shell: "posix" | "powershell" = "posix"): Repair =>
  (action, command) =>
    shell === "posix" ? `${action} with: ${command(`'${file.replaceAll("'", "'\\''")}'`)}` : action;
