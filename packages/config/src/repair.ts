/**
 * Words the help for a damaged file. `action` says what to do. `command` receives the quoted file name, and returns a
 * POSIX command that does it.
 */
export type Repair = (action: string, command: (file: string) => string) => string;

/** Returns the wording for a shell. PowerShell gets no command, because Windows has none of the tools. */
export const repairFor =
  (file: string, shell: "posix" | "powershell" = "posix"): Repair =>
  (action, command) =>
    shell === "posix" ? `${action} with: ${command(`'${file.replaceAll("'", "'\\''")}'`)}` : action;
