import {
  differingRows,
  NO_LINEAGE,
  PartedRuv,
  RUV_PARTS,
  type Ruv,
  type RuvPart,
  type RuvRow,
  sameBytes,
} from "@concordat/crdt";
import { type ProtocolLimits, serversMaxFor } from "../limits.js";
import type { Hello, Incremental, VectorParts, VectorRows, WireRuvRow } from "../messages/message.js";
import {
  partedRuvDigest,
  ruvDigest,
  ruvPartDigests,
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
    return { type: "vector-parts", digests: ruvPartDigests(ruv, this.sha256) };
  }

  /**
   * Returns the changed rows of `ruv` for the consumer's next request.
   *
   * @throws ProtocolError `shape` if vectors are not exchanged in parts and `ruv` has more rows than the partner
   * supports.
   */
  requestFor(ruv: PartedRuv): Pick<Incremental, "rows" | "frozenDigest"> {
    const known = this.#consumer;
    this.#consumer = ruv;
    if (this.#supplier === undefined) this.expectFitting(ruv);
    return { rows: rowsOver(known ?? PartedRuv.EMPTY, ruv), frozenDigest: known && this.#digest(ruv) };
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
    const own = ruvPartDigests(ours, this.sha256);
    const differing = ours.parts.map((_, index) => !samePartDigest(own, digests, index));
    this.#consumer = ours;
    this.#supplier = ours;
    const rows = wireRows(ours.parts.flatMap((part, index) => (differing[index] ? [...part] : [])));
    return { type: "vector-rows", digest: this.#digest(ours), wholeParts: bitsOf(differing), rows };
  }

  /** Stores rows that the supplier receives before their request. Throws a `shape` error if there are too many. */
  addAhead(rows: readonly WireRuvRow[]): void {
    this.#ahead = this.#ahead.concat(rows);
    if (this.#ahead.length > this.#serversMax) throw tooManyRows(this.#ahead.length, this.#serversMax);
  }

  /**
   * Reconstructs the consumer's vector on the supplier, sharing the parts that equal those of `ours`.
   *
   * @throws ProtocolError `shape` for a wrong digest or too many rows.
   */
  ruvOf(request: Pick<Incremental, "rows" | "frozenDigest">, ours: PartedRuv): PartedRuv {
    const known = (request.frozenDigest && this.#consumer) || PartedRuv.EMPTY;
    const rows = [...this.#ahead, ...request.rows].map(({ server, ...row }) => [server, row] as const);
    this.#ahead = [];
    const whole = this.#checked(known.with(rows), request.frozenDigest);
    this.#consumer = this.#supplier ? this.#shared(whole, ours) : whole;
    return this.#consumer;
  }

  /**
   * Builds the `VectorRows` that the supplier sends before `Begin`. Returns `undefined` if `Begin` must carry the whole
   * vector.
   */
  rowsBeforeBegin(ruv: PartedRuv): VectorRows | undefined {
    const sent = this.#supplier;
    if (sent === undefined) return undefined;
    this.#supplier = ruv;
    return { type: "vector-rows", digest: this.#digest(ruv), wholeParts: NO_PARTS, rows: rowsOver(sent, ruv) };
  }

  /**
   * Applies the supplier's `VectorRows` on the consumer, whose own vector is `ours`.
   *
   * @param isAnswer Whether the message is the reply to `partsOf(ours)`.
   * @throws ProtocolError `shape` for a wrong digest or too many rows.
   */
  takeRows({ digest, wholeParts, rows }: VectorRows, ours: PartedRuv, isAnswer: boolean): void {
    const base = isAnswer ? ours : (this.#supplier ?? PartedRuv.EMPTY);
    const kept = base.parts.map((part, index) => (hasBit(wholeParts, index) ? NO_ROWS : part));
    const whole = PartedRuv.ofParts(kept).with(rows.map(({ server, ...row }) => [server, row] as const));
    // Set this before the check, because it makes `#digest` use part digests from now on.
    this.#supplier = whole;
    this.#supplier = this.#shared(this.#checked(whole, digest), ours);
    if (isAnswer) this.#consumer = this.#supplier;
    this.#unchecked = this.#unchecked.concat(rows);
  }

  /** Returns the supplier's vector on the consumer, along with the rows received since the last call. */
  takeSupplier(): { readonly ruv: PartedRuv; readonly rows: readonly WireRuvRow[] } {
    const rows = this.#unchecked;
    this.#unchecked = [];
    return { ruv: this.#supplier ?? PartedRuv.EMPTY, rows };
  }

  /** Reuses equal parts of `ours`, so that comparisons skip them. */
  #shared(ruv: PartedRuv, ours: PartedRuv): PartedRuv {
    const theirs = ruvPartDigests(ruv, this.sha256);
    const own = ruvPartDigests(ours, this.sha256);
    return PartedRuv.ofParts(
      ruv.parts.map((part, index) => (samePartDigest(theirs, own, index) ? (ours.parts[index] as RuvPart) : part)),
    );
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
    return this.#supplier ? partedRuvDigest(ruv, this.sha256) : ruvDigest(wireRows(ruv), this.sha256);
  }
}

const NO_ROWS: RuvPart = new Map();
const NO_PARTS = new Uint8Array(RUV_PARTS / 8);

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
