import type { ClientStorage, ClientStore } from "@concordat/client";
import { Violation } from "../model/violation.js";
import { Chance } from "./chance.js";
import type { RunContext } from "./run-context.js";

/** Finds a quoted marker or area, a UUID or a file's hash. Each form is too long to occur in ciphertext by chance. */
const PLAIN_TEXT = /"m\d+x\d+"|"shop-\d"|[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{64}/;

/** The encryption keys of one user's client. Whenever the page opens, it may get its first key or another key. */
export class TabletKeys {
  readonly #chance: Chance;
  #key: Uint8Array | undefined;
  #storage: ClientStorage | undefined;
  readonly #storeNames = new Set<string>();

  constructor(
    private readonly run: RunContext,
    private readonly user: string,
  ) {
    this.#chance = new Chance(`${run.plan.seed} ${run.step} keys of ${user}`);
  }

  /** Returns the options for a new page. With a key, the storage checks every row that the page writes. */
  optionsFor(storage: ClientStorage): { readonly storage: ClientStorage; readonly encryptionKey?: Uint8Array[] } {
    const former = this.#key;
    if (this.run.has("encrypted") && this.#chance.is(0.6)) {
      this.#key = this.#chance.bytes(32);
      const event = former ? "changes of a key" : this.#storage ? "conversions" : "keys from the start";
      this.run.events.add(`encryption: ${event}`);
    }
    this.#storage = storage;
    const open = async (name: string): Promise<ClientStore> => {
      const store = await storage.open(name);
      const write = store.write.bind(store);
      this.#storeNames.add(name);
      if (this.#key === undefined) return store;
      store.write = (rows, expected) => {
        this.#checkRows(rows);
        return write(rows, expected);
      };
      return store;
    };
    if (!this.run.has("encrypted")) return { storage };
    const keys = [...new Set([this.#key, former])].filter((key) => key !== undefined);
    return { storage: { open }, ...(keys.length > 0 && { encryptionKey: keys }) };
  }

  /** Checks that a conversion has left no plain text. */
  async checkStores(): Promise<void> {
    if (this.#key === undefined) return;
    for (const name of this.#storeNames) {
      const store = await (this.#storage as ClientStorage).open(name);
      this.#checkRows(await store.read().finally(() => store.close()));
    }
  }

  #checkRows(rows: ReadonlyMap<string, string | undefined>): void {
    for (const [key, value] of rows) {
      // A conversion removes files by their unencrypted names.
      const found = value && PLAIN_TEXT.exec(`${key} ${Buffer.from(value).toString("latin1")}`);
      if (found) this.run.errors.push(new Violation("a store has plain text", `${this.user}, ${key}: ${found[0]}`));
    }
  }
}
