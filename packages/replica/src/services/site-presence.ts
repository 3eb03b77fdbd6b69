import { movableKindsOf } from "../areas/movable-kinds.js";
import { allows } from "../database/damage-state.js";
import { jsonRow } from "../database/meta.js";
import type { ReplicaContext } from "../database/replica-context.js";

const AREA_OF_SITES = jsonRow<string>("area-of-sites");

/**
 * Remembers that the cluster has sites. A full node learns that from its partners, but can be opened without them, as
 * by a script, or before `serve` is called.
 */
export class SitePresence {
  #attribute: string | undefined;

  constructor(private readonly context: Pick<ReplicaContext, "database">) {}

  /** The area attribute of the cluster's sites, or `undefined` if there are no sites. */
  get attribute(): string | undefined {
    return this.context.database().site?.rights.attribute ?? this.#attribute;
  }

  /** Returns the kinds whose entries an application may move, or `undefined` if all may, because there are no sites. */
  movableKinds(): ReadonlySet<string> | undefined {
    const { attribute } = this;
    return attribute === undefined ? undefined : movableKindsOf(this.context.database(), attribute);
  }

  async load(): Promise<void> {
    const database = this.context.database();
    if (allows(database, "metadata")) this.#attribute = await AREA_OF_SITES.read(database.store);
  }

  /** @param attribute the area attribute of the sites among all of the node's partners. */
  observe(attribute: string | undefined): void {
    if (attribute === this.#attribute) return;
    this.#attribute = attribute;
    this.context.database().writeWithNext(AREA_OF_SITES.write(attribute));
  }

  /** Stores the attribute in a database that has replaced the former one. */
  carryOver(): void {
    if (this.#attribute !== undefined) this.context.database().writeWithNext(AREA_OF_SITES.write(this.#attribute));
  }
}
