// The features that unit tests cannot rely on under Windows. Use these flags to skip a test or a single assertion on
// Windows.

export const isWindows: boolean = process.platform === "win32";

/** Whether files have permission bits. Windows has access control lists, and reports the mode 0666 instead. */
export const hasFileModes: boolean = !isWindows;

/** Whether every user can create symbolic links. On Windows, creating a symbolic link requires a special privilege. */
export const hasSymbolicLinks: boolean = !isWindows;

/** Whether a deleted file disappears at once. Windows can keep its name until its last handle is closed. */
export const deletesOpenFiles: boolean = !isWindows;
