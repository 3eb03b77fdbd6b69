import { channelPair } from "@concordat/protocol";
import { defineKinds, type KindReplica, openReplica, type Uuid } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { VirtualClock } from "../../../../../scripts/testing/virtual-clock.js";
import { createSync, type Rights } from "../../index.js";
import { withMatchingRules } from "../matching-rules.js";
import { START_MS } from "../sync-world.js";
import type { Dice } from "./dice.js";

export const AREA = "north";

const area = { type: "string", index: true, fixed: true } as const;

/** A sale stores the ID of its device, as the guide on client storage advises. Both users can read every sale. */
export const SHOP_KINDS = defineKinds({
  stock: { area, left: { merge: "counter" } },
  sale: { area, device: { type: "string" } },
});

export type ShopKinds = typeof SHOP_KINDS;

export type User = "ann" | "eve";

/**
 * The largest decrement that `allows` accepts from each user. Ann sells in units that exceed the sum of all of Eve's
 * decrements, so a counter shows what each user has contributed.
 */
export const DECREMENT_MAX = { ann: 500_000, eve: 10 } as const;

export const ANNS_UNIT = 100_000;

export const INITIAL_STOCK = 1_000_000_000;

/** A change of a counter that `allows` has accepted. */
export interface AcceptedChange {
  readonly user: User;
  readonly stock: Uuid;
  readonly amount: number;
}

export interface ShopNode {
  readonly name: string;
  readonly db: KindReplica<ShopKinds>;
  readonly route: (request: Request) => Promise<Response>;
}

/** One or two full nodes with two stock counters. The nodes replicate only when they are told to. */
export class SharedShop {
  readonly clock = new VirtualClock(START_MS);
  readonly nodes: ShopNode[] = [];
  readonly stocks: Uuid[] = [];
  readonly accepted: AcceptedChange[] = [];
  /** The errors that the routes have passed to `onError`. */
  readonly errors: unknown[] = [];
  /** The size of everything that the nodes and their routes have logged. */
  loggedBytes = 0;
  isEveReadOnly = false;

  constructor(private readonly dice: Dice) {}

  async open(nodeCount: number): Promise<void> {
    const first = await this.#addNode("a");
    for (let count = 0; count < 2; count += 1)
      this.stocks.push(await first.db.kinds.stock.create({ area: AREA, left: INITIAL_STOCK }));
    if (nodeCount === 1) return;
    const { db } = await this.#addNode("b");
    const connect = async () => {
      const [near, far] = channelPair();
      void first.db.accept(far);
      return near;
    };
    const remove = db.addPartner({ origin: "repl://a", type: "pull", automaticRefresh: false, connect });
    await db.refresh({ from: "repl://a", discardLocalChanges: true });
    remove();
  }

  async pull(to: ShopNode, from: ShopNode): Promise<void> {
    const [near, far] = channelPair();
    await Promise.all([from.db.accept(far), outcomeOf(to.db.pullFrom(near))]);
  }

  async meet(): Promise<void> {
    for (const to of this.nodes) for (const from of this.nodes) if (from !== to) await this.pull(to, from);
  }

  async close(): Promise<void> {
    for (const { db } of this.nodes) await db.close();
  }

  async #addNode(name: string): Promise<ShopNode> {
    const { clock } = this;
    const write = (...line: readonly unknown[]): void => this.#log(JSON.stringify(line));
    const log = { debug: write, info: write, warn: write, error: write };
    const { random } = this.dice;
    const db = await openReplica({ storage: memoryStorage(), kinds: SHOP_KINDS, area: "area", clock, random, log });
    const route = createSync(db, {
      rightsOf: ({ headers }) => withMatchingRules(this.#grant(headers.get("x-session") as User), db),
      clock,
      onWarning: (message) => this.#log(message),
      onError: (error) => this.errors.push(error),
    });
    const node = { name, db, route };
    this.nodes.push(node);
    return node;
  }

  #log(line: string): void {
    this.loggedBytes += Buffer.byteLength(line);
  }

  /** The rule permits new sales and small decrements. It never depends on the balance. */
  #grant(user: User): Rights<ShopKinds> {
    return {
      user,
      reads: [AREA],
      writes: user === "eve" && this.isEveReadOnly ? [] : [AREA],
      kinds: ["stock", "sale"],
      allows: (change) => {
        if (change.kind === "sale") return change.before === undefined;
        const { after, before } = change;
        if (!before || !after) return false;
        const amount = (after.attributes.left ?? 0) - (before.attributes.left ?? 0);
        if (amount > 0 || amount < -DECREMENT_MAX[user]) return false;
        this.accepted.push({ user, stock: after.uuid, amount });
        return true;
      },
    };
  }
}
