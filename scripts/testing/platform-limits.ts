// What a unit test cannot rely on under Windows. A test uses these to skip itself, or a single assertion, there.

export const isWindows: boolean = process.platform === "win32";

/** Whether files have permission bits. Windows has access control lists, and reports the mode 0666 instead. */
export const hasFileModes: boolean = !isWindows;

/** Whether every user can create symbolic links. Windows requires a privilege for that. */
export const hasSymbolicLinks: boolean = !isWindows;

/** Whether a deleted file disappears at once. Windows can keep its name until its last handle is closed. */
export const deletesOpenFiles: boolean = !isWindows;
