import { systemShell } from "@concordat/storage/operating-system";

export { shellCommand, shellWord } from "@concordat/storage/operating-system";

/**
 * Selects the form of a remedy that works in this system's shell, which is PowerShell on Windows.
 *
 * A remedy for PowerShell must not pipe data or redirect it to a file. The version that comes with Windows decodes such
 * data as text, which corrupts binary files and replaces characters outside ASCII.
 *
 * @internal
 */
export const forShell = <T>(forms: { readonly posix: T; readonly powershell: T }): T => forms[systemShell()];
