import {
  differingPackedRows,
  isConsistentRow,
  NO_LINEAGE,
  newPackedRow,
  PACKED_ROW_BYTES,
  type PackedRow,
  PartedRuv,
  type RuvRow,
  readPackedRow,
  ruvSummary,
  type ServerUuid,
  sameBytes,
  unpackRow,
  writePackedRow,
} from "@concordat/crdt";
import type { Conversation } from "../channel/conversation.js";
import { unexpectedReply } from "../channel/unexpected-reply.js";
import type { Reply, RowPage } from "../messages/message.js";
import { ProtocolError } from "../protocol-error.js";
import { refuseFalseRow } from "./false-claims.js";

/*
 * A supplier sends version vector rows as a series of `RowPage` messages, so that their number is not limited by the
 * size of a frame. The last page has the digest of the supplier's whole vector. See section 13.10 of the protocol.
 */

/** Splits `rows` into a series of pages, and puts the digest of `whole` on the last page. */
export function* rowPages(rows: Iterable<PackedRow>, whole: PartedRuv, pageRowsMax: number): Generator<RowPage> {
  let page = new Uint8Array(0);
  let end = 0;
  for (const row of rows) {
    if (end === pageRowsMax * PACKED_ROW_BYTES) {
      yield { type: "row-page", rows: page, digest: undefined };
      [page, end] = [new Uint8Array(end), 0];
    }
    if (end === page.length) {
      const grown = new Uint8Array(Math.min(4 * end + PACKED_ROW_BYTES, pageRowsMax * PACKED_ROW_BYTES));
      grown.set(page);
      page = grown;
    }
    writePackedRow(row, page, end);
    end += PACKED_ROW_BYTES;
  }
  yield { type: "row-page", rows: page.subarray(0, end), digest: ruvSummary(whole).digest };
}

const BLANK_ROW: RuvRow = { seen: 0, purged: 0, lineage: NO_LINEAGE };

/** Yields the rows that turn `base` into `ruv`. A row of zeros removes a server. */
export function* rowsTurning(base: PartedRuv, ruv: PartedRuv): Generator<PackedRow> {
  yield* differingPackedRows(ruv, base);
  const gone: [ServerUuid, RuvRow][] = [];
  for (const row of differingPackedRows(base, ruv)) {
    const [server] = unpackRow(row);
    if (!ruv.has(server)) gone.push([server, BLANK_ROW]);
  }
  if (gone.length > 0) yield* differingPackedRows(PartedRuv.EMPTY.with(gone), base);
}

/**
 * Receives the series of pages that starts with `first`, and returns the digest at its end.
 *
 * @param take receives each row, in an array that the next row overwrites.
 * @throws ProtocolError `shape`, `false_claim`, `unexpected_message`.
 */
export const receiveRowPages = async (
  conversation: Pick<Conversation<"consumer">, "receive">,
  first: Reply | undefined,
  rowsMax: number,
  take: (row: PackedRow) => void,
): Promise<Uint8Array> => {
  const row = newPackedRow();
  let count = 0;
  for (let page = first; ; page = await conversation.receive()) {
    if (page?.type !== "row-page") throw unexpectedReply(page?.type, "a request for version vector rows");
    count += page.rows.length / PACKED_ROW_BYTES;
    if (count > rowsMax) throw tooManyRows(count, rowsMax);
    for (let at = 0; at < page.rows.length; at += PACKED_ROW_BYTES) {
      if (!readPackedRow(page.rows, at, row)) throw invalidRows("A version vector row has a time beyond 2^53 - 1.");
      if (!isConsistentRow(row)) {
        const [server, values] = unpackRow(row);
        refuseFalseRow({ server, ...values });
      }
      take(row);
    }
    if (page.digest) return page.digest;
  }
};

/** Throws a `shape` error unless `digest` is the digest of the rows of `ruv`. */
export const expectRowsDigest = (ruv: PartedRuv, digest: Uint8Array): void => {
  if (!sameBytes(ruvSummary(ruv).digest, digest)) throw wrongDigest();
};

export const wrongDigest = (): ProtocolError =>
  new ProtocolError("shape", "The version vector's digest does not match the rows that were sent on this connection.", {
    blame: "peer",
    retryable: true,
  });

export const tooManyRows = (count: number, rowsMax: number): ProtocolError =>
  invalidRows(`The version vector has ${count} rows, but the limit is ${rowsMax}.`);

export const invalidRows = (message: string): ProtocolError => new ProtocolError("shape", message, { blame: "peer" });
