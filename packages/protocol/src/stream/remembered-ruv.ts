import {
  alignedRuv,
  differingRows,
  NO_LINEAGE,
  PartedRuv,
  packedRowsOf,
  RUV_PARTS,
  type Ruv,
  RuvDraft,
  type RuvRow,
  sameBytes,
} from "@concordat/crdt";
import { type ProtocolLimits, serversMaxFor } from "../limits.js";
import type { Hello, Incremental, VectorParts, VectorRows, WireRuvRow } from "../messages/message.js";
import {
  partDigestsNear,
  partOfRow,
  rowsOfParts,
  ruvDigest,
  type Sha256,
  samePartDigest,
  wireRows,
} from "../messages/ruv-digest.js";
import { ProtocolError } from "../protocol-error.js";

/** Builds a version vector from the rows in a message. */
export const ruvOfRows = (rows: readonly WireRuvRow[]): PartedRuv =>
  PartedRuv.EMPTY.with(rows.map(({ server, ...row }) => [server, row] as const));

/** Up to this many rows, sending the whole vector takes fewer bytes than sending the digests of its parts. */
const ROWS_WHOLE_MAX = 64;

const NO_ROW: RuvRow = { seen: 0, purged: 0, lineage: NO_LINEAGE };

/**
 * Tracks the version vectors sent over one connection. After the first request, only changed rows are sent, with a
 * digest of the whole vector. If vectors are exchanged in parts, this also applies to the first request and to the
 * supplier's vector. See section 13.3 of the protocol.
 */
export class RememberedRuv {
  /** The consumer's vector in the last request. */
  #consumer: PartedRuv | undefined;
  /** The supplier's latest vector. It is `undefined` unless vectors are exchanged in parts. */
  #supplier: PartedRuv | undefined;
  /** On the consumer, the supplier's rows that have not been checked yet. */
  #unchecked: WireRuvRow[] = [];
  /** On the supplier, the rows that arrived in `MovedRows` before their request. */
  #ahead: WireRuvRow[] = [];

  /** The maximum number of rows in a vector, across all messages. */
  readonly #serversMax: number;

  /** @param peer The partner's `Hello`. */
  constructor(
    private readonly sha256: Sha256,
    limits: Pick<ProtocolLimits, "partedServersMax" | "serversMax">,
    private readonly peer: Pick<Hello, "features" | "software">,
  ) {
    this.#serversMax = serversMaxFor(limits, peer.features);
  }

  /** Returns whether the consumer should request the supplier's vector in parts before it sends `ruv`. */
  isDueByParts(ruv: Ruv): boolean {
    return this.#supplier === undefined && ruv.size > ROWS_WHOLE_MAX;
  }

  /** Builds the consumer's `VectorParts` request. */
  partsOf(ruv: PartedRuv): VectorParts {
    return { type: "vector-parts", digests: this.#partDigests(ruv) };
  }

  /**
   * Returns the changed rows of `ruv` for the consumer's next request.
   *
   * @throws ProtocolError `shape` if vectors are not exchanged in parts and `ruv` has more rows than the partner
   * supports.
   */
  requestFor(ruv: PartedRuv): Pick<Incremental, "rows" | "frozenDigest"> {
    if (this.#supplier === undefined) this.expectFitting(ruv);
    const known = this.#consumer;
    const frozenDigest = known && this.#digest(ruv);
    this.#consumer = ruv;
    return { rows: rowsOver(known ?? PartedRuv.EMPTY, ruv), frozenDigest };
  }

  /** Throws a `shape` error if the vector has more rows than the partner supports. */
  expectFitting({ size }: Ruv): void {
    if (size <= this.#serversMax) return;
    throw new ProtocolError(
      "shape",
      `The domain's history includes ${size} servers, but ${this.peer.software} supports only ${this.#serversMax}. Upgrade the node that runs that version.`,
      { blame: "peer" },
    );
  }

  /** Builds the supplier's reply to `VectorParts`, with the rows of every part that differs from the consumer's. */
  rowsOfParts({ digests }: VectorParts, ours: PartedRuv): VectorRows {
    const own = this.#partDigests(ours);
    const differing = Array.from({ length: RUV_PARTS }, (_, index) => !samePartDigest(own, digests, index));
    this.#consumer = ours;
    this.#supplier = ours;
    const rows = [...rowsOfParts(ours, differing).values()].flat();
    return { type: "vector-rows", digest: this.#digest(ours), wholeParts: bitsOf(differing), rows };
  }

  /** Stores rows that the supplier receives before their request. Throws a `shape` error if there are too many. */
  addAhead(rows: readonly WireRuvRow[]): void {
    this.#ahead = this.#ahead.concat(rows);
    if (this.#ahead.length > this.#serversMax) throw tooManyRows(this.#ahead.length, this.#serversMax);
  }

  /**
   * Reconstructs the consumer's vector on the supplier, sharing the pages that equal those of `ours`.
   *
   * @throws ProtocolError `shape` for a wrong digest or too many rows.
   */
  ruvOf(request: Pick<Incremental, "rows" | "frozenDigest">, ours: PartedRuv): PartedRuv {
    const known = (request.frozenDigest && this.#consumer) || PartedRuv.EMPTY;
    const rows = [...this.#ahead, ...request.rows].map(({ server, ...row }) => [server, row] as const);
    this.#ahead = [];
    this.#consumer = this.#checked(alignedRuv(known.with(rows), ours), request.frozenDigest);
    return this.#consumer;
  }

  /**
   * Builds the `VectorRows` that the supplier sends before `Begin`. Returns `undefined` if `Begin` must carry the whole
   * vector.
   */
  rowsBeforeBegin(ruv: PartedRuv): VectorRows | undefined {
    const sent = this.#supplier;
    if (sent === undefined) return undefined;
    const digest = this.#digest(ruv);
    this.#supplier = ruv;
    return { type: "vector-rows", digest, wholeParts: NO_PARTS, rows: rowsOver(sent, ruv) };
  }

  /**
   * Applies the supplier's `VectorRows` on the consumer, whose own vector is `ours`.
   *
   * @param isAnswer Whether the message is the reply to `partsOf(ours)`.
   * @throws ProtocolError `shape` for a wrong digest or too many rows.
   */
  takeRows({ digest, wholeParts, rows }: VectorRows, ours: PartedRuv, isAnswer: boolean): void {
    const base = isAnswer ? ours : (this.#supplier ?? PartedRuv.EMPTY);
    const whole = withoutParts(base, wholeParts).with(rows.map(({ server, ...row }) => [server, row] as const));
    // Set this before the check, because it makes `#digest` use part digests from now on.
    this.#supplier = base;
    this.#supplier = this.#checked(alignedRuv(whole, ours), digest);
    if (isAnswer) this.#consumer = this.#supplier;
    this.#unchecked = this.#unchecked.concat(rows);
  }

  /** Returns the supplier's vector on the consumer, along with the rows received since the last call. */
  takeSupplier(): { readonly ruv: PartedRuv; readonly rows: readonly WireRuvRow[] } {
    const rows = this.#unchecked;
    this.#unchecked = [];
    return { ruv: this.#supplier ?? PartedRuv.EMPTY, rows };
  }

  #checked(ruv: PartedRuv, digest: Uint8Array | undefined): PartedRuv {
    if (ruv.size > this.#serversMax) throw tooManyRows(ruv.size, this.#serversMax);
    if (digest === undefined || sameBytes(digest, this.#digest(ruv))) return ruv;
    throw new ProtocolError(
      "shape",
      "The version vector's digest does not match the rows that were sent on this connection.",
      {
        blame: "peer",
        retryable: true,
      },
    );
  }

  #digest(ruv: PartedRuv): Uint8Array {
    return this.#supplier ? this.sha256(this.#partDigests(ruv)) : ruvDigest(wireRows(ruv), this.sha256);
  }

  #partDigests(ruv: PartedRuv): Uint8Array {
    return partDigestsNear(ruv, [this.#supplier, this.#consumer], this.sha256);
  }
}

const NO_PARTS = new Uint8Array(RUV_PARTS / 8);

/** Returns `ruv` without the rows of the parts whose bits are set. */
const withoutParts = (ruv: PartedRuv, bits: Uint8Array): PartedRuv => {
  if (bits.every((byte) => byte === 0)) return ruv;
  const draft = new RuvDraft(ruv);
  for (const row of packedRowsOf(ruv)) if (hasBit(bits, partOfRow(row))) draft.delete(row);
  return draft.finish();
};

/** Returns the rows that turn `known` into `ruv`. An all-zero row removes a server. */
const rowsOver = (known: PartedRuv, ruv: PartedRuv): WireRuvRow[] => {
  const moved = [...differingRows(ruv, known)].filter(([server, row]) => !sameRow(row, known.get(server) ?? NO_ROW));
  const gone = [...differingRows(known, ruv)].filter(([server, row]) => !ruv.has(server) && !sameRow(row, NO_ROW));
  return [...moved.map(([server, row]) => ({ server, ...row })), ...gone.map(([server]) => ({ server, ...NO_ROW }))];
};

const sameRow = (one: RuvRow, other: RuvRow): boolean =>
  one === other ||
  (one.seen === other.seen &&
    one.purged === other.purged &&
    one.lineage.at === other.lineage.at &&
    one.lineage.hash === other.lineage.hash);

const bitsOf = (flags: readonly boolean[]): Uint8Array => {
  const bits = new Uint8Array(flags.length / 8);
  flags.forEach((flag, index) => {
    if (flag) bits[index >> 3] = (bits[index >> 3] as number) | (0x80 >> (index & 7));
  });
  return bits;
};

const hasBit = (bits: Uint8Array, index: number): boolean =>
  ((bits[index >> 3] as number) & (0x80 >> (index & 7))) !== 0;

const tooManyRows = (count: number, rowsMax: number): ProtocolError =>
  new ProtocolError("shape", `The version vector has ${count} rows, but the limit is ${rowsMax}.`, { blame: "peer" });
