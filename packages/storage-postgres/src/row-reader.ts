import {
  assertKeyLength,
  type KeyRange,
  keySuccessor,
  type Page,
  PageBuilder,
  type PageLimits,
} from "@concordat/storage";
import { byteaArrayParameter, byteaParameter } from "./bytea.js";
import type { Connection, Parameter, Statement } from "./connection.js";

/**
 * This equals LMDB's key size limit, so that databases can move between storages. PostgreSQL's index allows 2,700
 * bytes.
 */
export const KEY_BYTES_MAX = 1978;

/** The maximum number of rows that the server reads per round trip. */
const CHUNK_ROWS = 2_048;

/** A bound that sorts after every valid key. */
const AFTER_ALL_KEYS = new Uint8Array(KEY_BYTES_MAX + 1).fill(0xff);

export class RowReader {
  readonly #getMany: Statement;
  readonly #findKeys: Statement;

  constructor(
    private readonly table: string,
    private readonly id: number,
  ) {
    this.#getMany = {
      name: `get_${id}`,
      text: `SELECT k.n, r.value FROM unnest($1::bytea[]) WITH ORDINALITY AS k(key, n) JOIN ${table} AS r USING (key)`,
    };
    // The inner ORDER BY and LIMIT make the planner use the index for each range, whatever its statistics say.
    this.#findKeys = {
      name: `find_${id}`,
      text: `SELECT key FROM unnest($1::bytea[], $2::bytea[]) AS bounds(low, high),
        LATERAL (SELECT key FROM ${table} WHERE key >= low AND key < high ORDER BY key LIMIT $3::bigint) AS found
        LIMIT $3::bigint`,
    };
  }

  /** Validates and copies the keys for `getMany`. Throws `key_length` for an invalid key. */
  keysParameter(keys: readonly Uint8Array[]): Buffer {
    for (const key of keys) assertKeyLength(key, KEY_BYTES_MAX);
    return byteaArrayParameter(keys);
  }

  async getMany(connection: Connection, keys: Buffer, count: number): Promise<(Uint8Array | undefined)[]> {
    const values = new Array<Uint8Array | undefined>(count).fill(undefined);
    if (count === 0) return values;
    for (const [n, value] of await connection.columns<[string, Uint8Array]>(this.#getMany, [keys])) {
      values[Number(n) - 1] = value;
    }
    return values;
  }

  /** Copies the bounds for `findKeys`. */
  boundsParameters(ranges: readonly KeyRange[]): Buffer[] {
    return [ranges.map(({ from }) => from), ranges.map(({ to }) => to ?? AFTER_ALL_KEYS)].map(byteaArrayParameter);
  }

  async findKeys(connection: Connection, bounds: readonly Buffer[], keysMax: number): Promise<Uint8Array[]> {
    return (await connection.columns<[Uint8Array]>(this.#findKeys, [...bounds, keysMax])).map(([key]) => key);
  }

  /** Reads one page of `range`. The caller must not change the bounds. */
  async page(connection: Connection, range: KeyRange, limits: PageLimits): Promise<Page> {
    const page = new PageBuilder(limits);
    let bytesLeft = limits.bytesMax;
    let rowsLeft = limits.rowsMax;
    let rest: KeyRange = range;
    for (;;) {
      // Request one extra row, to find out whether more rows follow.
      const rowsMax = Math.min(Math.max(rowsLeft, 0) + 1, CHUNK_ROWS);
      const rows = await this.#chunk(connection, rest, rowsMax, Math.max(bytesLeft, 0));
      for (const [key, value] of rows) {
        if (!page.takes(key.length + value.length)) return page.page();
        page.add(key, value);
        bytesLeft -= key.length + value.length;
        rowsLeft -= 1;
      }
      const last = rows.at(-1)?.[0];
      // The server stops a chunk only after the row that exceeds `bytesLeft`, so a short chunk here means that the
      // range is exhausted.
      if (last === undefined || rows.length < rowsMax) return page.page();
      rest = range.reverse ? { ...rest, to: last } : { ...rest, from: keySuccessor(last) };
    }
  }

  /**
   * Reads the rows in a range, up to and including the row that makes the total exceed `bytesMax`. It reads at least
   * two rows, because a page always accepts its first row.
   */
  #chunk(
    connection: Connection,
    { from, to, reverse = false }: KeyRange,
    rowsMax: number,
    bytesMax: number,
  ): Promise<[Uint8Array, Uint8Array][]> {
    const direction = reverse ? "DESC" : "ASC";
    const bytes = "octet_length(key) + octet_length(value)";
    const statement = {
      name: `scan_${this.id}_${direction}_${to === undefined ? "open" : "closed"}`,
      text: `SELECT key, value FROM (
          SELECT key, value, row_number() OVER sorted AS n, sum(${bytes}) OVER sorted - (${bytes}) AS before
          FROM (SELECT key, value FROM ${this.table}
                WHERE key >= $1 ${to === undefined ? "" : "AND key < $4"} ORDER BY key ${direction} LIMIT $2::bigint) AS page
          WINDOW sorted AS (ORDER BY key ${direction})
        ) AS sized WHERE before <= $3::bigint OR n <= 2 ORDER BY key ${direction}`,
    };
    const parameters: Parameter[] = [byteaParameter(from), rowsMax, bytesMax];
    if (to !== undefined) parameters.push(byteaParameter(to));
    return connection.columns(statement, parameters);
  }
}
