import type { Lineage, ServerUuid } from "@concordat/crdt";
import { joinedBytes } from "@concordat/protocol";
import type { KeyRange, Operation, Snapshot } from "@concordat/storage";
import {
  historyKey,
  NUMBER_BYTES,
  numberBytes,
  readNumber,
  tsOfHistoryKey,
  uuidAtEnd,
  withdrawnKey,
} from "./key-space.js";
import { hashBytes, lineageHashOf } from "./rows.js";
import { allRowsIn } from "./snapshot-reads.js";

const HASH_BYTES = 8;
/** An earlier format, without `sinceMicros`. */
const SHORT_COMMIT_BYTES = HASH_BYTES + NUMBER_BYTES;
const COMMIT_BYTES = SHORT_COMMIT_BYTES + NUMBER_BYTES;

export interface OwnCommit {
  readonly lineage: Lineage;
  /** The time of its first change, in microseconds; the lineage has that of the last. 0 if unknown. */
  readonly sinceMicros: number;
  /** Later changes have higher feed numbers. */
  readonly sequence: number;
}

export const historyOperation = (serverIndex: number, { lineage, sinceMicros, sequence }: OwnCommit): Operation => ({
  key: historyKey(serverIndex, lineage.at),
  value: joinedBytes([hashBytes(lineage.hash), numberBytes(sequence, sinceMicros)]),
});

export const ownCommitOf = (key: Uint8Array, value: Uint8Array): OwnCommit => ({
  lineage: { at: tsOfHistoryKey(key), hash: lineageHashOf(value) },
  sequence: readNumber(value, HASH_BYTES),
  sinceMicros: value.length === COMMIT_BYTES ? readNumber(value, SHORT_COMMIT_BYTES) : 0,
});

export const isOwnCommitBytes = ({ length }: Uint8Array): boolean =>
  length === COMMIT_BYTES || length === SHORT_COMMIT_BYTES;

export const withdrawnOperation = (server: ServerUuid, after: number): Operation => ({
  key: withdrawnKey(server),
  value: numberBytes(after),
});

/** By server: the agreed times, or the withdrawn ones. */
export const readTimes = async (snapshot: Snapshot, range: KeyRange): Promise<Map<ServerUuid, number>> =>
  new Map(
    (await allRowsIn(snapshot, range)).map(({ key, value }) => [uuidAtEnd<ServerUuid>(key), readNumber(value, 0)]),
  );
