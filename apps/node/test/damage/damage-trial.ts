import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { Random } from "../fuzz/random.js";
import {
  EVERYTHING,
  type Machines,
  PRODUCT,
  type PreparedCluster,
  REPLICATED,
  serveOptions,
} from "./campaign-cluster.js";
import { damageFile, type Target } from "./file-damage.js";
import { type Content, Crash } from "./node-process.js";

/** The outcomes that must never happen. */
export const FAILURES = ["spread", "wrong backup", "wrong read", "silent loss", "crash loop", "unrepaired"] as const;

export type Outcome =
  (typeof FAILURES)[number] | "crashed" | "holes" | "reported" | "repaired" | "reported loss" | "converged";

export interface TrialPlan {
  readonly cluster: PreparedCluster;
  /** A trial without a target is a control. */
  readonly target: Target | undefined;
  readonly isRunning: boolean;
  readonly random: Random;
}

/** A supervisor restarts a node that has failed. Damage under a running node needs one restart. */
const STARTS_MAX = 3;

/** Replication is polled instead of timed, so that a busy machine gets longer. */
const POLL_MS = 40;
const POLLS_MAX = 600;
/** The number of polls for a node that may be unable to replicate. */
const POLLS_MIN = 12;

const ORDERS_OF_C1 = Object.fromEntries(Object.entries(EVERYTHING).filter(([, { customer }]) => customer === "c1"));

/** Damages a copy of a cluster once. The damaged node then reads, makes a backup, and replicates with its partner. */
export class DamageTrial {
  readonly outcomes = new Set<Outcome>();
  readonly events: string[] = [];
  /** The start that salvaged the database, if there was one, and whether the node then served without any help. */
  restart: { readonly durationMs: number; readonly isServing: boolean } | undefined;
  readonly #directory: string;
  /** Whether the salvage has lost more than derived rows. */
  #needsRepair = false;
  /** What reads must return. A repair may lose writes. */
  #expected = EVERYTHING;
  #isLossReported = false;

  constructor(
    private readonly machines: Machines,
    private readonly plan: TrialPlan,
  ) {
    this.#directory = `${plan.cluster.directory} trial`;
  }

  async run(): Promise<void> {
    const { cluster, isRunning } = this.plan;
    cpSync(cluster.directory, this.#directory, { recursive: true });
    if (!isRunning) this.#damage();
    await this.machines.partner.call("open", join(this.#directory, "partner"));
    for (let start = 1; start <= STARTS_MAX; start += 1) {
      const isDamagedNow = isRunning && start === 1;
      const end = await this.#runVictim(isDamagedNow);
      // Some damage is only noticed at the next start.
      if (end === "stopped" && !isDamagedNow) break;
      if (end === "crashed" && start === STARTS_MAX) this.#record("crash loop");
    }
    await this.#judgePartner();
    await this.machines.partner.call("close");
    rmSync(this.#directory, { recursive: true });
  }

  #damage(): void {
    const { target, isRunning, random } = this.plan;
    if (target) this.events.push(damageFile(join(this.#directory, "victim"), target, isRunning, random));
  }

  async #runVictim(isDamagedNow: boolean): Promise<"stopped" | "failed" | "crashed"> {
    const { victim } = this.machines;
    this.outcomes.delete("converged");
    try {
      try {
        await this.#openVictim();
        if (isDamagedNow) this.#damage();
        // If the node stops at once, the checkpoint of its log meets the damage before any read does.
        if (!isDamagedNow || !this.plan.random.oneIn(4)) await this.#useVictim();
      } finally {
        this.events.push(...new Set(await victim.call("warnings")));
        await victim.call("close");
      }
      return "stopped";
    } catch (error) {
      this.#record(error instanceof Crash ? "crashed" : "reported", error);
      return error instanceof Crash ? "crashed" : "failed";
    }
  }

  async #openVictim(): Promise<void> {
    const { victim } = this.machines;
    // This call starts the process if it has crashed, which is not part of the measurement.
    await victim.call("warnings");
    const startMs = performance.now();
    await victim.call("open", join(this.#directory, "victim"));
    const durationMs = performance.now() - startMs;
    const { damage, holes, salvagedAtMicros } = await victim.call("status");
    if (salvagedAtMicros === undefined || this.restart) return;
    this.restart = { durationMs, isServing: damage === undefined };
    this.#needsRepair = damage !== undefined || holes !== undefined;
    // The first problem of a node with holes is that it has holes.
    const problems = damage ? [] : (await victim.call("verify")).slice(holes ? 1 : 0);
    if (holes) await this.#readAroundHoles();
    if (problems.length > 0) this.#record("unrepaired", problems.join(" "));
  }

  async #readAroundHoles(): Promise<void> {
    const found = await this.machines.victim.call("getReadable", Object.keys(EVERYTHING));
    this.#record("holes", `${Object.keys(found).length} entries are readable`);
    this.#judgeRead(found, found);
  }

  async #useVictim(): Promise<void> {
    const { victim } = this.machines;
    const steps = [
      async () => this.#judgeRead(await victim.call("get", Object.keys(EVERYTHING)), EVERYTHING),
      async () => this.#judgeRead(await victim.call("query", "c1"), ORDERS_OF_C1),
      async () => this.#judgeRead(await victim.call("scan"), EVERYTHING),
      () => this.#backUp(),
      () => this.#replicate(),
    ];
    // Vary which step meets the damage first, because its failure shields the other steps.
    const first = this.plan.random.pick([0, 1, 2, 3, 3, 4, 4, 4]);
    for (const step of [...steps.slice(first), ...steps.slice(0, first)]) {
      await step().catch((error: unknown) => {
        // A salvaged node rejects reads until it has been repaired.
        if (error instanceof Crash || !this.#needsRepair) throw error;
        this.#record("reported", error);
      });
    }
  }

  #judgeRead(found: Content, asked: Content): void {
    const expected = Object.entries(this.#expected).filter(([uuid]) => uuid in asked);
    if (!isDeepStrictEqual(found, Object.fromEntries(expected))) this.#record("wrong read");
  }

  async #backUp(): Promise<void> {
    const { victim, partner } = this.machines;
    if (this.plan.cluster.role === "site") return;
    const restored = await partner.call("restore", await victim.call("backup")).catch(() => undefined);
    if (!isDeepStrictEqual(restored, this.#expected)) this.#record("wrong backup");
  }

  async #replicate(): Promise<void> {
    const { victim, partner } = this.machines;
    const { cluster, random, target } = this.plan;
    await partner.call("stopServing");
    for (const side of cluster.role === "site" ? (["partner", "victim"] as const) : (["victim", "partner"] as const))
      await this.machines[side].call("serve", serveOptions(this.machines, cluster.role, this.#directory, side));
    // The victim may have dialled before its partner was listening, and would wait before it tries again.
    await victim.call("pullNow");
    if (cluster.role !== "site" && random.oneIn(3)) await partner.call("refresh").catch(() => undefined);

    const needsRepair = this.#needsRepair;
    const mayBeStuck = target === "small file" || (needsRepair && cluster.role === "sole hub");
    for (let poll = 0; poll < (mayBeStuck ? POLLS_MIN : POLLS_MAX); poll += 1) {
      await sleep(POLL_MS);
      const { damage, holes, losses, partners } = await victim.call("status");
      if (damage && !needsRepair) throw new Error("The node reports damage.");
      const states = [...partners, ...(await partner.call("status")).partners].map(({ state }) => state);
      // A scan would find the damage before replication does.
      if (damage || holes || (poll % POLLS_MIN < POLLS_MIN - 1 && states.some((state) => state !== "in-sync")))
        continue;
      const held = await victim.call("scan");
      if (needsRepair) this.#expected = held;
      if (!isDeepStrictEqual(held, await partner.call("scan"))) continue;
      this.#isLossReported = losses !== undefined;
      if (needsRepair) this.#record("repaired");
      return this.#record("converged");
    }
  }

  async #judgePartner(): Promise<void> {
    const { partner } = this.machines;
    const { cluster, target } = this.plan;
    const { [PRODUCT]: product, ...orders } = await partner.call("scan");
    const isRight = (uuid: string): boolean => isDeepStrictEqual(orders[uuid], EVERYTHING[uuid]);
    if (!Object.keys({ ...orders, ...REPLICATED }).every(isRight)) this.#record("spread", "orders are wrong or gone");
    if (![1, 2, 3].includes(product?.sold as number)) this.#record("spread", `the counter is ${product?.sold}`);
    const isConverged = this.outcomes.has("converged");
    const canRecover = cluster.role !== "sole hub" || (this.restart && !this.#needsRepair);
    if (!isConverged && target !== "small file" && canRecover) this.#record("unrepaired");

    const missing = Object.keys(EVERYTHING).length - 1 - Object.keys(orders).length;
    if (missing === 0 && product?.sold === 3) return;
    if (await partner.call("hasSeen", cluster.token)) this.#record("spread", "the partner claims writes that it lacks");
    if (isConverged)
      this.#record(this.#isLossReported ? "reported loss" : "silent loss", `${missing} orders are missing`);
  }

  #record(outcome: Outcome, detail: unknown = ""): void {
    this.outcomes.add(outcome);
    this.events.push(`${outcome} ${detail}`);
  }
}
