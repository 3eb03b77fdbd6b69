// The differences between operating systems. No other library source file reads `process.platform`.
import { execFile } from "node:child_process";
import { statfsSync } from "node:fs";
import { constants, tmpdir, uptime } from "node:os";
import { join } from "node:path";
import { commandFor, quoteFor, type Shell } from "./shell-quoting.js";

/**
 * The capabilities that differ between Linux, macOS and Windows.
 *
 * @internal
 */
export interface SystemAbilities {
  /** Whether a directory can be synced. On Windows it cannot, and NTFS journals the directory entries instead. */
  readonly syncsDirectories: boolean;
  /**
   * Whether a write with `O_DSYNC` reaches persistent storage. On macOS it can stay in the drive's cache until an
   * fsync.
   */
  readonly flushesSynchronousWrites: boolean;
  /** Whether a file can be renamed while another process, such as a virus scanner, has it open. */
  readonly renamesOpenFiles: boolean;
  /** Whether a gap in a file takes no disk space. */
  readonly hasSparseFiles: boolean;
  /** Whether a child process can lock a file on behalf of its parent. */
  readonly inheritsFileLocks: boolean;
  /** Whether Node.js can listen on a Unix socket. On Windows it can only listen on a named pipe. */
  readonly hasUnixSockets: boolean;
  /** The size of `sun_path` without the terminating NUL. Node.js silently truncates longer socket paths. */
  readonly socketPathBytesMax: number;
  /** The signals that ask a process to stop. On Windows, SIGHUP means that the console window is closing. */
  readonly stopSignals: readonly NodeJS.Signals[];
}

const LINUX: SystemAbilities = {
  syncsDirectories: true,
  flushesSynchronousWrites: true,
  renamesOpenFiles: true,
  hasSparseFiles: true,
  inheritsFileLocks: true,
  hasUnixSockets: true,
  socketPathBytesMax: 107,
  stopSignals: ["SIGTERM", "SIGINT"],
};

const MACOS: SystemAbilities = { ...LINUX, flushesSynchronousWrites: false, socketPathBytesMax: 103 };

const WINDOWS: SystemAbilities = {
  syncsDirectories: false,
  flushesSynchronousWrites: true,
  renamesOpenFiles: false,
  hasSparseFiles: false,
  inheritsFileLocks: false,
  hasUnixSockets: false,
  socketPathBytesMax: Number.POSITIVE_INFINITY,
  stopSignals: ["SIGTERM", "SIGINT", "SIGBREAK", "SIGHUP"],
};

const isWindows = (): boolean => process.platform === "win32";
const isMacos = (): boolean => process.platform === "darwin";

/**
 * Returns the capabilities of this operating system. Other Unix systems are treated like Linux.
 *
 * @internal
 */
export const systemAbilities = (): SystemAbilities => {
  if (isWindows()) return WINDOWS;
  return isMacos() ? MACOS : LINUX;
};

/**
 * Returns the size of a pointer in this process, in bytes.
 *
 * @internal
 */
export const pointerBytes = (): 4 | 8 => (["arm", "ia32", "mips", "mipsel", "ppc"].includes(process.arch) ? 4 : 8);

/**
 * Returns the part of a file's mode that says who can access the file.
 *
 * Windows uses access control lists instead, and Node.js reports every file there as accessible to all users. On
 * Windows, this function therefore clears the bits for the group and for other users. `restrictToOwner` protects files
 * on Windows.
 *
 * @internal
 */
export const effectiveMode = (mode: number): number => (isWindows() ? mode & ~0o077 : mode);

/** The well-known security identifiers of a file's owner, the system account and the Administrators group. */
const TRUSTED_ACCOUNTS = ["S-1-3-4", "S-1-5-18", "S-1-5-32-544"];

/**
 * Makes a new directory private on Windows, which ignores the mode 0700. Files that are later created in the directory
 * inherit the restriction. On other systems, this function does nothing.
 *
 * If the access control list cannot be set, for example on a FAT volume, the process emits a warning and continues.
 *
 * @internal
 */
export const restrictToOwner = async (directory: string): Promise<void> => {
  if (!isWindows()) return;
  // Use the full path, because Windows would otherwise look for the program in the working directory first.
  const icacls = join(process.env.SystemRoot ?? "C:\\Windows", "System32", "icacls.exe");
  const grants = TRUSTED_ACCOUNTS.flatMap((account) => ["/grant:r", `*${account}:(OI)(CI)F`]);
  const failure = await new Promise<Error | null>((resolve) => {
    execFile(icacls, [directory, "/inheritance:r", ...grants], { windowsHide: true }, resolve);
  });
  if (failure === null) return;
  process.emitWarning(
    `Cannot restrict ${directory} to its owner, so other users may be able to read it: ${failure.message}`,
  );
};

/**
 * Returns the shell of this operating system: PowerShell on Windows, and a POSIX shell elsewhere.
 *
 * @internal
 */
export const systemShell = (): Shell => (isWindows() ? "powershell" : "posix");

/**
 * Quotes `word` as one argument for the shell of this operating system, if necessary.
 *
 * @internal
 */
export const shellWord = (word: string): string => quoteFor(systemShell(), word);

/**
 * Formats a program and its arguments as a command for the shell of this operating system.
 *
 * @internal
 */
export const shellCommand = (...argv: readonly string[]): string => commandFor(systemShell(), argv);

const DISK_FULL_NAMES: readonly unknown[] = ["ENOSPC", "EDQUOT", "EFBIG"];
/** ERROR_HANDLE_DISK_FULL, ERROR_DISK_FULL, ERROR_FILE_TOO_LARGE and ERROR_DISK_QUOTA_EXCEEDED. */
const WINDOWS_DISK_FULL: readonly unknown[] = [39, 112, 223, 1295];

/**
 * Returns whether an error means that the disk is full, or that a quota or a file size limit has been reached. Node.js
 * reports the error's name as `code`, and native libraries such as LMDB report the operating system's number.
 *
 * @internal
 */
export const isDiskFull = (error: unknown): boolean => {
  const { code, errno } = Object(error) as { readonly code?: unknown; readonly errno?: unknown };
  if (DISK_FULL_NAMES.includes(code)) return true;
  if (isWindows()) return WINDOWS_DISK_FULL.includes(code);
  const { ENOSPC, EDQUOT, EFBIG } = constants.errno;
  // Node.js has no name for EDQUOT, and reports only its negative number.
  return [ENOSPC, EDQUOT, EFBIG].some((number) => code === number || errno === -number);
};

/**
 * A directory for the current user's files that must not outlive a reboot.
 *
 * @internal
 */
export interface MarkerPlace {
  /** The directory, which might not exist yet. */
  readonly directory: string;
  /**
   * When the machine booted, in seconds since the Unix epoch. It is computed from the clock and the uptime, so it also
   * changes when a machine that has resumed from a snapshot sets its clock.
   */
  readonly bootSeconds: number;
  /**
   * The user who must own the directory. It is `undefined` on Windows, where each user has a separate temporary
   * directory.
   */
  readonly userId: number | undefined;
}

const SHARED_MEMORY = "/dev/shm";
const TMPFS_MAGIC = 0x01021994;

/**
 * Returns the location for boot markers on this system, or `undefined` if there is no safe one.
 *
 * macOS and Windows have no in-memory file system, so they use the user's temporary directory. A snapshot of the system
 * disk contains that directory, but restoring the snapshot requires a reboot, which invalidates the markers. Linux does
 * not fall back to the temporary directory, because a container's files can be restored without a reboot.
 *
 * The demo and the tests set `CONCORDAT_TEST_MARKERS`, so that their temporary databases leave no markers behind.
 *
 * @internal
 */
export const systemMarkerPlace = (): MarkerPlace | undefined => {
  const userId = process.geteuid?.();
  const name = `concordat-${userId ?? "markers"}`;
  const { CONCORDAT_TEST_MARKERS: scratch } = process.env;
  if (scratch) return { directory: join(scratch, name), bootSeconds: 0, userId };
  const bootSeconds = Math.round(Date.now() / 1_000 - uptime());
  if (isMacos() || isWindows()) return { directory: join(tmpdir(), name), bootSeconds, userId };
  const isInMemory = process.platform === "linux" && statfsSync(SHARED_MEMORY).type === TMPFS_MAGIC;
  return isInMemory ? { directory: join(SHARED_MEMORY, name), bootSeconds, userId } : undefined;
};
