import { shellWord, systemShell } from "@concordat/storage/operating-system";

/**
 * Selects the form of a remedy that works in this system's shell, which is PowerShell on Windows.
 *
 * A remedy for PowerShell must not pipe data or redirect it to a file. The version that comes with Windows decodes such
 * data as text, which corrupts binary files and replaces characters outside ASCII.
 *
 * @internal
 */
export const forShell = <T>(forms: { readonly posix: T; readonly powershell: T }): T => forms[systemShell()];

/**
 * Formats the value of an option that a remedy suggests. `posix` is its form for a POSIX shell. PowerShell needs its
 * own form, because it has no backslash escapes, and reads a bare comma as an array.
 *
 * @internal
 */
export const optionValue = (value: string, posix: string = value): string =>
  forShell({ posix, powershell: shellWord(value) });
