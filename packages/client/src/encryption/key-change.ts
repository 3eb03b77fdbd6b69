import { wrongKeyError } from "../api/client-error.js";
import { type ClientStore, REVISION } from "../api/client-storage.js";
import { parseRow } from "../local/row-texts.js";
import { CACHE, expectKnownFormat, FILE_INDEX, HEAD, type Head, KEY_RING, withoutCache } from "../local/stored-rows.js";
import { type KeyRing, parseRing, ringTextOf } from "./key-ring.js";
import { isErasedHead, isSealedHead, type RowCodec, staysReadable } from "./row-codec.js";

/** One write converts this many rows, so that it needs little memory and little free space. */
const BATCH_COUNT = 64;

type Stored = ReadonlyMap<string, string>;

export interface KeyChangeContext {
  readonly main: ClientStore;
  readonly openFiles: () => Promise<ClientStore>;
  /** The codec of the present key, and then those of the former keys. */
  readonly codecs: readonly [RowCodec, ...RowCodec[]];
  readonly randomId: () => string;
}

/**
 * Brings a client's two stores under the present key. The first write records all keys in the ring, and changes the
 * revision, which stops every other tab. The last write leaves only the present key. Every write in between compares
 * a row that a working tab would change, so several tabs can convert at once, and any call can continue.
 */
export class KeyChange {
  readonly #target: RowCodec;
  #hasTakenIndex = false;

  constructor(private readonly context: KeyChangeContext) {
    [this.#target] = context.codecs;
  }

  /** @throws ClientError `wrong_key`, before anything has changed. */
  async run(): Promise<void> {
    for (;;) {
      const stored = await this.context.main.read([KEY_RING, HEAD, REVISION, CACHE]);
      const ring = this.#neededRing(stored);
      if (ring === undefined) return;
      const revision = stored.get(REVISION);
      if (JSON.stringify(ring) !== stored.get(KEY_RING)) await this.#begin(ring, stored);
      else if ((await this.#convertRows(ring, revision)) && (await this.#convertFiles(ring, revision)))
        await this.#writeRing(ringTextOf(this.#target), revision);
    }
  }

  /** Returns the ring that a store needs during its conversion, or `undefined` if there is nothing to convert. */
  #neededRing(stored: Stored): KeyRing | undefined {
    const [text, head, { codecs }] = [stored.get(KEY_RING), stored.get(HEAD), this.context];
    const isEmpty = text === undefined && (isErasedHead(head) || !(stored.has(HEAD) || stored.has(REVISION)));
    if (isEmpty || text === ringTextOf(this.#target)) return undefined;
    const given = codecs.map(({ fingerprint }) => fingerprint);
    // If the ring is lost, the head shows the key.
    const owners = codecs.filter((codec) => codec.open(HEAD, head ?? "") !== undefined);
    const isPlain = text === undefined && !isSealedHead(head);
    const found =
      parseRing(text) ?? (isPlain || owners.length > 0 ? { fingerprints: given, hasPlainRows: isPlain } : undefined);
    if (!found?.fingerprints.every((one) => given.includes(one))) throw wrongKeyError();
    const fingerprints = [...new Set([this.#target.fingerprint, ...found.fingerprints])];
    return { fingerprints, hasPlainRows: found.hasPlainRows === true };
  }

  #begin(ring: KeyRing, stored: Stored): Promise<boolean> {
    const { main } = this.context;
    const text = this.#open(ring, HEAD, stored.get(HEAD) ?? "");
    const head = parseRow(text) as Head | undefined;
    if (head) expectKnownFormat(head);
    // Only the missing revision shows that an erasure in a full storage has removed the head's entries.
    const isOutdated = head && !stored.has(REVISION) && !stored.has(CACHE);
    const sealed = this.#target.seal(HEAD, isOutdated ? JSON.stringify(withoutCache(head)) : text, main);
    return this.#writeRing(JSON.stringify(ring), stored.get(REVISION), [[HEAD, sealed]]);
  }

  #writeRing(ring: string, revision: string | undefined, others: readonly [string, string][] = []): Promise<boolean> {
    // Without a journal, every tab reads all rows again.
    const next = JSON.stringify({ id: this.context.randomId(), journal: [] });
    const rows = new Map([...others, [KEY_RING, ring], [REVISION, next]]);
    return this.context.main.write(rows, { key: REVISION, value: revision });
  }

  /** Returns false if another tab has written first. */
  async #convertRows(ring: KeyRing, revision: string | undefined): Promise<boolean> {
    const { main } = this.context;
    const keys = (await listKeys(main)).filter((key) => !staysReadable(key));
    for (let start = 0; start < keys.length; start += BATCH_COUNT) {
      const rows = new Map<string, string>();
      for (const [key, stored] of await main.read(keys.slice(start, start + BATCH_COUNT)))
        if (this.#target.open(key, stored) === undefined) rows.set(key, this.#reseal(ring, key, stored, main));
      if (rows.size > 0 && !(await main.write(rows, { key: REVISION, value: revision }))) return false;
    }
    return true;
  }

  async #convertFiles(ring: KeyRing, revision: string | undefined): Promise<boolean> {
    const { codecs, main, openFiles } = this.context;
    const files = await openFiles();
    try {
      let value = (await files.read([FILE_INDEX])).get(FILE_INDEX);
      if ((await main.read([REVISION])).get(REVISION) !== revision) return false;
      // A new index stops the writes that other tabs have begun. A second one could stop another conversion forever.
      if (!this.#hasTakenIndex || this.#target.open(FILE_INDEX, value ?? "") === undefined) {
        const index = this.#reseal(ring, FILE_INDEX, value ?? "", files);
        if (!(await files.write(new Map([[FILE_INDEX, index]]), { key: FILE_INDEX, value }))) return false;
        [value, this.#hasTakenIndex] = [index, true];
      }
      for (const name of await listKeys(files)) {
        const stored = this.#target.reveal(name) === undefined ? (await files.read([name])).get(name) : undefined;
        if (stored === undefined) continue;
        const key = codecs.map((codec) => codec.reveal(name)).find(Boolean) ?? name;
        const rows = new Map<string, string | undefined>([[name, undefined]]);
        rows.set(this.#target.hide(key), this.#reseal(ring, key, stored, files));
        if (!(await files.write(rows, { key: FILE_INDEX, value }))) return false;
      }
      return true;
    } finally {
      await files.close();
    }
  }

  #reseal(ring: KeyRing, key: string, stored: string, store: ClientStore): string {
    return this.#target.seal(key, this.#open(ring, key, stored), store);
  }

  /** Returns the empty string for a lost row, which the client repairs later. */
  #open({ hasPlainRows }: KeyRing, key: string, stored: string): string {
    for (const codec of this.context.codecs) {
      const row = codec.open(key, stored);
      if (row !== undefined) return row;
    }
    return hasPlainRows && !(key === HEAD && isSealedHead(stored)) ? stored : "";
  }
}

const listKeys = async (store: ClientStore): Promise<readonly string[]> =>
  (await store.keys?.()) ?? [...(await store.read()).keys()];
