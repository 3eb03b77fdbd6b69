import { deepStrictEqual, ok, rejects } from "node:assert/strict";
import type { Client } from "@concordat/client";
import type { Kinds } from "@concordat/replica";
import { DAY_MS, type TestNode } from "../../sync-world.js";
import { callsOf, RELEASES } from "../cafe.js";
import type { Stage } from "../stage.js";
import type { Tablet } from "../tablet.js";
import type { Dice } from "./ordinary-history.js";

/**
 * Ends some histories with an incident that loses or forgets writes. The referee's ledger knows no restore and no purge,
 * so the incident follows the referee's final checks, and starts from whatever the history has left on the tablet.
 */
export class Aftermath {
  readonly #tablet: Tablet;
  #db!: Client<Kinds>;

  constructor(
    private readonly stage: Stage,
    private readonly dice: Dice,
  ) {
    this.#tablet = dice.pick(stage.tablets);
  }

  async play(): Promise<void> {
    const incident = this.dice.pick(["erasure", "outage", undefined, undefined]);
    // A second node would return the lost writes, and would hold the purge back.
    if (incident === undefined || this.stage.world.nodes.length > 1) return;
    for (const tab of this.#tablet.tabs) await tab.close();
    this.stage.setVerdict(0);
    await this.#signIn();
    await (incident === "erasure" ? this.#eraseAndRestore() : this.#outlastPurge());
  }

  get #node(): TestNode {
    return this.#tablet.connection.device.node as TestNode;
  }

  /** A restored node reports the sales that an erased tablet can no longer resend, once and only if there are any. */
  async #eraseAndRestore(): Promise<void> {
    const { dice, stage } = this;
    const [restore, sells] = [await this.#node.backUp(), !dice.oneIn(4)];
    stage.log.push(`after a backup, the tablet ${sells ? "sells" : "sells nothing"}, and the node is restored`);
    if (sells) await callsOf(this.#db, "sale").create({ area: "north" });
    await callsOf(this.#node.db, "board").create({ area: "north" });
    await this.#db.sync();
    await this.#erase();
    if (dice.oneIn(2)) await this.#signIn().then(() => this.#erase());
    const isSignedIn = dice.oneIn(2);
    if (isSignedIn) await this.#signIn();
    await restore();
    await (isSignedIn ? this.#db.sync() : this.#signIn());
    const countGaps = (): number => this.#node.db.status().losses?.flatMap(({ gaps = [] }) => gaps).length ?? 0;
    const reported = countGaps();
    deepStrictEqual(reported > 0, sells, "Gaps: the node's report of an erased tablet's sales is wrong.");
    await this.#erase().then(() => this.#signIn());
    deepStrictEqual(countGaps(), reported, "Gaps: the next sign-in reports the same sales again.");
  }

  /** Data that the office has removed stays removed, even if the response to its addition is lost for weeks. */
  async #outlastPurge(): Promise<void> {
    const { dice, stage } = this;
    const [{ world }, { device }] = [stage, this.#tablet.connection];
    const [days, isReplaced] = [dice.pick([2, 15, 15]), !dice.oneIn(3)];
    stage.log.push(`a response is lost for ${days} days, and the node ${isReplaced ? "is replaced" : "stays"}`);
    const listed = this.#db.status().rejected.length;
    const uuid = await callsOf(this.#db, "sale").create({ area: "north" });
    device.failNextWrite("lose-response");
    await rejects(this.#db.sync(), { code: "offline" });
    await callsOf(this.#node.db, "sale").delete(uuid);
    world.nowMs += days * DAY_MS;
    await this.#node.db.purge();
    if (isReplaced) {
      const next = await world.addCluster();
      await next.restart(RELEASES[this.#tablet.release]);
      await world.copy(next, this.#node, { discardLocalChanges: true });
      device.node = next;
    }
    await this.#db.sync();
    ok(!(await callsOf(this.#node.db, "sale").get(uuid)), "One fate: a deleted sale has returned after an outage.");
    deepStrictEqual(
      this.#db
        .status()
        .rejected.slice(listed)
        .map(({ code, mayHaveBeenApplied }) => [code, mayHaveBeenApplied]),
      isReplaced && days > 7 ? [["outcome_unknown", true]] : [],
      "No bystander: only a sale whose receipt may have been purged is listed.",
    );
  }

  async #erase(): Promise<void> {
    const discardUnsent = this.dice.oneIn(2);
    this.stage.log.push(`  erase${discardUnsent ? ", and discard the unsent writes" : ""}`);
    await this.#db.close({ erase: true, discardUnsent });
  }

  async #signIn(): Promise<void> {
    this.stage.log.push("  sign in");
    this.#db = await this.#tablet.connection.device.openTab({ kinds: RELEASES[this.#tablet.release] });
    await this.#db.sync();
  }
}
