import { closeSync, constants, openSync, readFileSync, writeSync } from "node:fs";
import zlib from "node:zlib";

/** What the checks of one database remember between processes. */
export interface CheckState {
  /** The number of consecutive starts that have not ended with a clean stop, including a running one. */
  readonly unfinishedStarts: number;
  /** Whether a read or a commit failed in a way that suggests damage. */
  readonly isSuspect?: boolean;
  /** Damage that a caller reported, and that a check of the pages would not find. */
  readonly reportedDamage?: string;
  /** When the whole file was last checked. */
  readonly checkedAtMs: number;
  /** The key at which an unfinished background check continues, in Base64. */
  readonly nextKey?: string | undefined;
}

const REASON_LENGTH_MAX = 500;

/** Returns a state with which the database cannot be opened until it has been salvaged. */
export const withReportedDamage = (state: CheckState, reason: string): CheckState => ({
  ...state,
  reportedDamage: reason.slice(0, REASON_LENGTH_MAX),
});

export const checkFileOf = (path: string): string => `${path}.check`;

/** The file is overwritten in place, which also works on a full disk. */
const FILE_BYTES = 4_096;
const CRC_BYTES = 4;

/** Reads the state of the database at `path`. A missing or damaged file only makes the background check start again. */
export const readCheckState = (path: string): CheckState => {
  try {
    const bytes = readFileSync(checkFileOf(path));
    const json = bytes.subarray(CRC_BYTES, FILE_BYTES);
    if (zlib.crc32(json) === bytes.readUInt32LE()) return JSON.parse(json.toString()) as CheckState;
  } catch {
    // Use the initial state.
  }
  return { unfinishedStarts: 0, checkedAtMs: 0 };
};

/** Writes the state without syncing it, because it only has to survive the process. Errors are ignored. */
export const writeCheckState = (path: string, state: CheckState): void => {
  const bytes = Buffer.alloc(FILE_BYTES, " ");
  bytes.write(JSON.stringify(state), CRC_BYTES);
  bytes.writeUInt32LE(zlib.crc32(bytes.subarray(CRC_BYTES)));
  try {
    const descriptor = openSync(checkFileOf(path), constants.O_CREAT | constants.O_WRONLY, 0o600);
    try {
      writeSync(descriptor, bytes, 0, FILE_BYTES, 0);
    } finally {
      closeSync(descriptor);
    }
  } catch {
    // Reads still check every row that they return.
  }
};
