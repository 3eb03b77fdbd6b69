import type { DomainUuid, ServerUuid } from "@concordat/crdt";
import type { Begin, EntryLimits } from "@concordat/protocol";
import type { Storage } from "@concordat/storage";
import type { Random } from "../api/ports.js";
import { ReplicaError } from "../api/replica-error.js";
import type { SchemaInForce } from "../content/schema/schema-in-force.js";
import { CommitBuilder } from "../database/commit-builder.js";
import { contentOf, openedOrReason, UNREADABLE } from "../database/current-database.js";
import { Database, EMPTY_ROW } from "../database/database.js";
import { identityOperations } from "../database/meta.js";
import type { ServedDatabase } from "../database/replica-context.js";
import { newServerUuid } from "../database/site-state.js";
import { hexadecimal } from "../runtime/hexadecimal.js";

/**
 * The databases beside the current one: the copy of a refresh or restore, and the database that it replaced. An
 * unfinished copy stays for the next attempt, and so does what does not open: its content is unknown.
 */
export class StagingDatabases {
  #copy: Database | undefined;

  /** @param replica the one that will serve a finished copy; `undefined` if none is open in the storage. */
  constructor(
    private readonly storage: Storage,
    private readonly random: Random,
    private readonly limits: EntryLimits,
    private readonly replica?: { readonly schema: SchemaInForce; readonly served: ServedDatabase },
  ) {}

  async unfinished(supplier: ServerUuid, currentName: string | undefined): Promise<Database | undefined> {
    for (const name of await this.storage.names()) {
      if (name === currentName) continue;
      const database = await openedOrReason(this.storage, name, this.limits, this.random);
      if (typeof database !== "object") continue;
      const copyOf = database.identity.refreshFrom;
      if (copyOf === supplier) this.#copy ??= database;
      if (this.#copy === database) continue;
      await database.store.close();
      if (copyOf) await this.storage.drop(name);
    }
    return this.#copy;
  }

  /**
   * Adopts the supplier's server table, so that records can be stored unchanged. Records what the supplier has purged:
   * the copy can continue later only if that has not changed.
   */
  async begin({ domainUuid, servers, rows }: Begin, supplier: ServerUuid): Promise<CommitBuilder> {
    const name = newDatabaseName(this.random);
    const store = await this.storage.openStore(name);
    const identity = { domainUuid, serverUuid: supplier, refreshFrom: supplier };
    this.#copy = new Database(name, store, identity, servers, this.limits, this.random);
    const first = new CommitBuilder(this.#copy);
    first.addOperations(identityOperations(identity));
    for (const { server, purged } of rows) if (purged > 0) first.setRow(server, { ...EMPTY_ROW, purged });
    return first;
  }

  /**
   * Releases memory: an embedded store maps the parts of its file that it writes until the file is closed. @throws
   * ReplicaError `database_corrupt`.
   */
  async reopen({ name, store, table }: Database): Promise<Database> {
    this.#copy = undefined;
    await store.close();
    const copy = await openedOrReason(this.storage, name, this.limits, this.random);
    if (typeof copy !== "object")
      throw new ReplicaError("database_corrupt", `database ${name}, which was just written, does not read`);
    for (const server of table.servers) copy.table.indexOf(server);
    this.#copy = copy;
    return copy;
  }

  /** Marked as unfinished, for the raw rows of a backup. */
  async createBlank(domainUuid: DomainUuid): Promise<Database> {
    const name = newDatabaseName(this.random);
    const store = await this.storage.openStore(name);
    const placeholder = newServerUuid(this.random);
    try {
      const identity = { domainUuid, serverUuid: placeholder, refreshFrom: placeholder };
      this.#copy = await Database.create(name, store, identity, this.limits, this.random);
      return this.#copy;
    } catch (error) {
      await store.close();
      throw error;
    }
  }

  async dropUnfinished(currentName: string | undefined): Promise<void> {
    await this.unfinished(newServerUuid(this.random), currentName);
  }

  /** Makes the finished copy the current database, and serves it. Call it in the writer's turn. */
  async adopt({ name, store, index }: Database): Promise<Database> {
    try {
      const adopted = await Database.open(name, store, this.limits, this.random);
      if (adopted === undefined) throw new Error(`database ${name} lost its description`);
      adopted.indexBy(index);
      // Must precede `makeCurrent`: after a later failure, writes would go to the old database, which a restart does
      // not open.
      await this.replica?.schema.holdTo(adopted);
      await this.storage.makeCurrent(name);
      this.#copy = undefined;
      this.replica?.served.replace(adopted);
      return adopted;
    } catch (error) {
      // The copy is marked as a replica, so that no later attempt can continue it.
      await this.discard().catch(() => undefined);
      throw error;
    }
  }

  async discard(): Promise<void> {
    const copy = this.#copy;
    this.#copy = undefined;
    await copy?.store.close();
    if (copy) await this.storage.drop(copy.name);
  }

  /** Keeps unreadable databases, too: their content is unknown. */
  async dropAllBut(keep: readonly string[]): Promise<void> {
    for (const name of await this.storage.names()) {
      if (keep.includes(name) || (await contentOf(this.storage, name, this.limits)) === UNREADABLE) continue;
      await this.storage.drop(name);
    }
  }

  async others(currentName: string): Promise<string[]> {
    return (await this.storage.names()).filter((name) => name !== currentName);
  }

  /** Leaves the copy for the next attempt, unless it is empty. */
  async close(): Promise<void> {
    const copy = this.#copy;
    if (copy?.state.ruv.size === 0) return this.discard();
    this.#copy = undefined;
    await copy?.store.close();
  }
}

export const newDatabaseName = (random: Random): string => `db-${hexadecimal(random.bytes(6))}`;
