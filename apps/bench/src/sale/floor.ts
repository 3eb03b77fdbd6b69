import { hash, randomFillSync } from "node:crypto";
import { constants, openSync, write, writeSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { BatchBuffer, type Storage, type Store, type UseValue } from "@concordat/storage";
import { productsOfSale } from "../sample/sample-shop.js";
import { expectResult, numbered, type Work } from "../turns/work.js";

/*
 * The least work with which a sale could be stored. These programs have no queue, validation or observers. They write
 * rows that only resemble Concordat's rows, so they must run on a copy of a database that is never opened again.
 */

const APPEND_BYTES = 5_000;
const APPENDS_PER_FILE = 1_000;

/** Appends as many bytes as a sale has to a preallocated file, durably and on the thread pool. */
export const floorOfAppend = (directory: string): Work => {
  const descriptor = openSync(join(directory, "log"), constants.O_CREAT | constants.O_RDWR | constants.O_DSYNC);
  const record = Buffer.alloc(APPEND_BYTES, 1);
  writeSync(descriptor, Buffer.alloc(APPENDS_PER_FILE * APPEND_BYTES));
  const writeAt = promisify(write);
  return numbered((sale) => writeAt(descriptor, record, 0, APPEND_BYTES, (sale % APPENDS_PER_FILE) * APPEND_BYTES));
};

/** Commits one row of 100 bytes. */
export const floorOfStore = async (storage: Storage): Promise<Work> => {
  const rows = await openRows(storage);
  const value = new Uint8Array(100);
  return numbered((sale) => rows.key("z").number(sale).value().bytes(value).put().commit());
};

/** Makes the 10 reads of a sale with the plain schema, and commits 55 rows of the same form. */
export const floorOfRows = async (storage: Storage): Promise<Work> => {
  const sales = new SaleRows(await openRows(storage));
  return numbered((sale) => sales.write(sale));
};

const openRows = async (storage: Storage): Promise<Rows> =>
  new Rows(await storage.openStore(String(await storage.open())));

/** Builds one row at a time in a reused buffer. */
class Rows {
  readonly #batch = new BatchBuffer();
  readonly #row = Buffer.alloc(4_096);
  #end = 0;
  #valueStart: number | undefined;

  constructor(private readonly store: Store) {}

  key(prefix: string): this {
    this.#end = 0;
    this.#valueStart = undefined;
    return this.text(prefix);
  }

  value(): this {
    this.#valueStart = this.#end;
    return this;
  }

  /** Adds one byte for each character. */
  text(text: string): this {
    for (let at = 0; at < text.length; at += 1) this.#row[this.#end + at] = text.charCodeAt(at);
    this.#end += text.length;
    return this;
  }

  bytes(bytes: Uint8Array, from = 0, to = bytes.length): this {
    for (let at = from; at < to; at += 1) this.#row[this.#end + at - from] = bytes[at] as number;
    this.#end += to - from;
    return this;
  }

  number(value: number): this {
    this.#row.writeUInt32BE(Math.floor(value / 2 ** 32), this.#end);
    this.#end = this.#row.writeUInt32BE(value >>> 0, this.#end + 4);
    return this;
  }

  put(): this {
    this.#batch.putSpan(this.#row, 0, this.#valueStart ?? this.#end, this.#end);
    return this;
  }

  delete(): void {
    this.#batch.delete(this.#row.subarray(0, this.#end));
  }

  read<T>(use: UseValue<T>): Promise<T> | T | undefined {
    return this.store.readNow?.(this.#row.subarray(0, this.#end), use);
  }

  async commit(): Promise<void> {
    await this.store.commit(this.#batch);
    this.#batch.clear();
  }
}

const AREA_FEED = "m\x7ff\xda\xef\x93\x04";
const AREA_TOTALS = "m\x7fc\xda\xef\x93\x04";

class SaleRows {
  #sequence = 100_000;
  #micros = 0;
  readonly #product = new Uint8Array(1_024);

  constructor(private readonly rows: Rows) {}

  async write(sale: number): Promise<void> {
    const { rows } = this;
    this.#micros = Math.max(this.#micros + 1, Date.now() * 1_000);
    const [order, ...lines] = this.#newUuids() as [Buffer, ...Buffer[]];
    const placedAt = new Date(sale * 1_000).toISOString();
    this.#beginEntry(order, "order");
    this.#register("cents").text("\xcd\x03\xc0");
    this.#register("number").number(sale);
    this.#register("placedAt").text("\xb8").text(placedAt).put();
    for (const [at, product] of productsOfSale(sale).entries()) await this.#sell(order, lines[at] as Buffer, product);

    rows.key("o\xaf\x03order\0placedAt0").text(placedAt).text("\0\0").bytes(order).put();
    await rows
      .key("u")
      .bytes(hash("sha256", `order number ${sale} north`, "buffer"), 0, 20)
      .read(Boolean);
    rows.value().bytes(order).bytes(order).number(this.#micros).put();
    await rows.key("i\x01\xad\x02order\0number").number(sale).read(Boolean);
    rows.value().bytes(order).put();
    await this.#index("\x01\xa6\x01order\xc3", [order]);
    await this.#index("\x01\xab\x02order\0area\xa5north", [order]);
    await this.#index("\x01\xa5\x01line\xc3", lines);
    await this.#index("\x01\xaa\x02line\0area\xa5north", lines);
    await this.#writeMetadata(order);
    await rows.commit();
  }

  /** Returns four time-ordered UUIDs. */
  #newUuids(): Buffer[] {
    const bytes = randomFillSync(Buffer.allocUnsafe(64));
    return [0, 1, 2, 3].map((at) => {
      bytes.writeDoubleBE(this.#micros + at, 16 * at);
      return bytes.subarray(16 * at, 16 * at + 16);
    });
  }

  async #sell(order: Buffer, line: Buffer, productUuid: string): Promise<void> {
    const { rows } = this;
    const [product, orderUuid] = [Buffer.from(productUuid.replaceAll("-", ""), "hex"), `${order.toString("hex")}----`];
    this.#beginEntry(line, "line");
    this.#register("x.concordat/follows").text("\xd9\x24").text(orderUuid).number(this.#micros);
    this.#register("order").text("\xd9\x24").text(orderUuid);
    this.#register("product").text("\xd9\x24").text(productUuid);
    this.#register("quantity").text("\x01").put();
    for (const target of [order, product]) rows.key("b").bytes(target).bytes(line).put();

    const stored = this.#product;
    const length = await rows
      .key("e")
      .bytes(product)
      .read((buffer, bytes) => {
        if (buffer) stored.set(buffer.subarray(0, bytes));
        return buffer && bytes;
      });
    expectResult(length, "floor");
    rows.key("f").bytes(stored, 0, 8).delete();
    rows.key(AREA_FEED).bytes(stored, 0, 8).bytes(product).delete();
    this.#addToFeeds(product);
    rows.key("e").bytes(product).value().number(this.#sequence).bytes(stored, 8, length).put();
  }

  #addToFeeds(uuid: Buffer): void {
    this.#sequence += 1;
    this.rows.key("f").number(this.#sequence).value().bytes(uuid).put();
    this.rows.key(AREA_FEED).number(this.#sequence).bytes(uuid).put();
  }

  #beginEntry(uuid: Buffer, kind: string): void {
    this.#addToFeeds(uuid);
    this.rows.key("e").bytes(uuid).value().number(this.#sequence).text("\x94\xc4\x10").bytes(uuid);
    this.rows.text("\x92\x01\xcf").number(this.#micros).text("\xc0\x85");
    this.#register("area").text("\xa5north");
    this.#register("kind").text("\xa5").text(kind);
  }

  #register(name: string): Rows {
    return this.rows.text("\xa4").text(name).text("\x81\xa8register\x92\x92\x01\xcf").number(this.#micros);
  }

  async #index(name: string, members: readonly Buffer[]): Promise<void> {
    await this.rows.key("i").text(name).read(Boolean);
    this.rows.value().number(this.#sequence).put();
    for (const uuid of members) this.rows.key("j").text(name).bytes(uuid).put();
  }

  async #writeMetadata(server: Buffer): Promise<void> {
    const [rows, last, micros] = [this.rows, this.#sequence, this.#micros];
    await rows.key(AREA_TOTALS).read(Boolean);
    rows.value().text(`[{"area":"north","records":${last},"bytes":${last},"visible":${last}}]`).put();
    rows.key("c").number(last).value().number(micros).put();
    rows.key("r").number(1).value().bytes(server).number(micros).number(0).number(micros).number(micros).put();
    rows.key("h").number(1).number(micros).value().number(micros).number(last).number(micros).put();
    rows.key("mclock").value().number(micros).put();
    rows.key("mtotals").value().number(last).number(0).number(last).put();
    rows.key("marea-feed").value().text(`[{"attribute":"area","phase":"complete"},"${last} ${last} 0 ${last}"]`).put();
  }
}
