import type { Ruv, RuvRow } from "./ruv.js";
import type { ServerUuid } from "./uuid.js";

/** The number of parts in a version vector, one for each possible first byte of a server UUID. */
export const RUV_PARTS = 256;

/** The rows of one part. Parts are immutable, so two vectors that share the object have equal rows in that part. */
export type RuvPart = ReadonlyMap<ServerUuid, RuvRow>;

const NO_ROWS: RuvPart = new Map();
const NO_PARTS: readonly RuvPart[] = new Array<RuvPart>(RUV_PARTS).fill(NO_ROWS);

/**
 * An immutable version vector that shares unchanged parts with the vector that it was derived from. The cost of a
 * commit or comparison therefore depends on the changed rows, and not on how many servers the domain has ever had.
 */
export class PartedRuv implements ReadonlyMap<ServerUuid, RuvRow> {
  static readonly EMPTY = new PartedRuv(NO_PARTS, 0, []);

  private constructor(
    readonly parts: readonly RuvPart[],
    readonly size: number,
    /**
     * The indexes of the non-empty parts, in ascending order. This speeds up iteration, because most domains have few
     * servers.
     */
    readonly filled: readonly number[],
  ) {}

  static of(rows: Ruv): PartedRuv {
    return rows instanceof PartedRuv ? rows : PartedRuv.EMPTY.with(rows);
  }

  /** Creates a vector from its parts. The caller must have put each row into the correct part. */
  static ofParts(parts: readonly RuvPart[]): PartedRuv {
    return new PartedRuv(
      parts,
      parts.reduce((size, part) => size + part.size, 0),
      [...parts.keys()].filter((index) => parts[index]?.size),
    );
  }

  get(server: ServerUuid): RuvRow | undefined {
    return this.#partOf(server).get(server);
  }

  has(server: ServerUuid): boolean {
    return this.#partOf(server).has(server);
  }

  /** Returns a vector in which `rows` are added or replaced. */
  with(rows: Iterable<readonly [ServerUuid, RuvRow]>): PartedRuv {
    const changed = new Map<number, Map<ServerUuid, RuvRow>>();
    let { size } = this;
    for (const [server, row] of rows) {
      const index = partIndexOf(server);
      let part = changed.get(index);
      if (part === undefined) {
        part = new Map(this.parts[index]);
        changed.set(index, part);
      }
      size -= part.size;
      part.set(server, row);
      size += part.size;
    }
    if (changed.size === 0) return this;
    const parts = this.parts.slice();
    const added = [...changed.keys()].filter((index) => parts[index]?.size === 0);
    for (const [index, part] of changed) parts[index] = part;
    const filled = added.length === 0 ? this.filled : [...this.filled, ...added].sort((one, other) => one - other);
    return new PartedRuv(parts, size, filled);
  }

  forEach(visit: (row: RuvRow, server: ServerUuid, ruv: ReadonlyMap<ServerUuid, RuvRow>) => void): void {
    for (const [server, row] of this) visit(row, server, this);
  }

  *entries(): MapIterator<[ServerUuid, RuvRow]> {
    for (const index of this.filled) yield* this.parts[index] as RuvPart;
  }

  *keys(): MapIterator<ServerUuid> {
    for (const index of this.filled) yield* (this.parts[index] as RuvPart).keys();
  }

  *values(): MapIterator<RuvRow> {
    for (const index of this.filled) yield* (this.parts[index] as RuvPart).values();
  }

  [Symbol.iterator](): MapIterator<[ServerUuid, RuvRow]> {
    return this.entries();
  }

  #partOf(server: ServerUuid): RuvPart {
    return this.parts[partIndexOf(server)] as RuvPart;
  }
}

/** Returns the index of the part that contains `server`, which is the first byte of its UUID. */
export const partIndexOf = (server: ServerUuid): number =>
  (digitOf(server.charCodeAt(0)) << 4) | digitOf(server.charCodeAt(1));

const digitOf = (character: number): number => (character < 58 ? character - 48 : character - 87);

/** Yields the rows of `ruv` that may differ from `other`, skipping the parts that both share. */
export function* differingRows(ruv: Ruv, other: Ruv): Generator<readonly [ServerUuid, RuvRow]> {
  if (!(ruv instanceof PartedRuv && other instanceof PartedRuv)) {
    yield* ruv;
    return;
  }
  for (const index of ruv.filled) {
    const part = ruv.parts[index] as RuvPart;
    if (part !== other.parts[index]) yield* part;
  }
}
