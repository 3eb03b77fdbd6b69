import { deepStrictEqual, ok } from "node:assert/strict";
import { Device, SyncWorld, type TestNode } from "../sync-world.js";
import { describeAction, type Theme } from "./actions.js";
import { callsOf, createFixtures, type Fixtures, RELEASES, type Values } from "./cafe.js";
import { Connection } from "./connection.js";
import { withoutEmpty } from "./ledger.js";
import { type Circumstances, Referee } from "./referee.js";
import { Tablet } from "./tablet.js";

export interface Setting extends Circumstances {
  readonly themes: readonly Theme[];
  readonly tabletCount: number;
  readonly tabCount?: number;
}

/** A node waits for other devices for five minutes. */
const WAIT_MS = 360_000;
const WAITS_MAX = 3;

/** The verdicts of `allows`. The first accepts everything. */
const VERDICTS: readonly ((write: { readonly kind: string; readonly values: Values | undefined }) => boolean)[] = [
  () => true,
  () => false,
  ({ kind, values }) =>
    kind !== "line" && values?.status !== "paid" && !values?.photo && values?.seats !== 3 && values?.cups !== -1,
  ({ values }) => values !== undefined && values.status !== "open" && values.status !== "taken",
  ({ kind, values = {} }) =>
    kind !== "sale" &&
    !values.photo &&
    ["stock", "left", "crates", "shelf"].every((name) => !(Number(values[name]) > 100)),
];

/** The nodes, the tablets and the referee of one history. Everything is real, and runs in memory. */
export class Stage {
  readonly world = new SyncWorld({ replica: { kinds: RELEASES[0] } });
  readonly tablets: Tablet[] = [];
  readonly log: string[] = [];
  referee!: Referee;

  constructor(private readonly setting: Setting) {}

  /** Opens the café, runs `takeSteps`, and checks the final state. The error of a failed check lists the steps. */
  async play(takeSteps: () => Promise<void>, afterwards?: () => Promise<void>): Promise<void> {
    try {
      await this.#start();
      await takeSteps();
      await this.#finish();
      await afterwards?.();
    } catch (cause) {
      throw new Error([Object(cause).message, ...this.log].join("\n  "), { cause });
    } finally {
      await this.world.close();
    }
  }

  /** Chooses the verdict of `allows`. Under every verdict, no write may take more cups than the pantry has. */
  setVerdict(die: number): void {
    this.world.grant("ann", ["north"], {
      kinds: Object.keys(RELEASES[0]) as never,
      allows: ({ after, before, kind }) => {
        const [values, former]: (Values | undefined)[] = [after?.attributes, before?.attributes];
        const isOversold = Number(values?.cups) < Math.min(0, Number(former?.cups)) && String(kind) === "pantry";
        return !isOversold && choose(VERDICTS, die)({ kind, values });
      },
    });
  }

  /** Deploys the second release. No request outlives the restart of its node. */
  async upgrade(): Promise<void> {
    if (this.tablets[0]?.release === 1) return;
    for (const node of this.world.nodes) await node.restart(RELEASES[1]);
    for (const tablet of this.tablets) {
      tablet.connection.lateRequests.length = 0;
      await Object.assign(tablet, { release: 1 }).reload();
    }
  }

  async pull(to: TestNode): Promise<void> {
    for (const from of this.world.nodes.filter((node) => node !== to)) {
      await this.world.pull(to, from);
      this.referee.observePull(to, from);
    }
  }

  /** Lets each node pull the other node's changes. */
  async meet(): Promise<void> {
    for (const node of this.world.nodes) await this.pull(node);
  }

  logItems(tablet: Tablet): void {
    const items = tablet.items().map(({ actions }) => actions.map(({ id }) => id).join("+"));
    if (items.length > 0) this.log.push(`  listed: ${items.join(", ")}`);
  }

  async #start(): Promise<void> {
    const { roams, tabCount = 1, tabletCount, themes } = this.setting;
    const { db } = await this.world.addNode();
    const [needed, fixtures] = [themes.flatMap(({ needs }) => needs), [] as Fixtures[]];
    await db.transact(async (transaction) => {
      while (fixtures.length < tabletCount) fixtures.push(await createFixtures(transaction, needed, fixtures[0]));
    });
    if (roams) await this.world.addNode();
    this.referee = new Referee(fixtures.flatMap(Object.values), this.setting);
    this.setVerdict(0);
    for (const own of fixtures) {
      const connection = new Connection(new Device(this.world, "ann"), this.referee, (line) => this.log.push(line));
      const tablet = new Tablet(connection, own, this.referee, { tabCount });
      this.tablets.push(tablet);
      await tablet.reload();
      await tablet.sync();
    }
  }

  /** Syncs, and skips the time for which a node lets a failing resend wait for the writes of other devices. */
  async #syncPatiently(tablet: Tablet): Promise<void> {
    const { clock } = this.world;
    for (let left = WAITS_MAX; (await tablet.sync()) && left > 0; left -= 1) {
      const { monotonicMs } = clock;
      Object.assign(clock, { monotonicMs: () => monotonicMs() + WAIT_MS });
      this.world.nowMs += WAIT_MS;
    }
  }

  /** Settles the queues under the last verdict, retries one item of each tablet, and checks the final state. */
  async #finish(): Promise<void> {
    const { referee, tablets, world } = this;
    this.log.push("finish");
    for (const tablet of tablets) await tablet.sync();
    await this.meet();
    this.setVerdict(0);
    for (const tablet of tablets) await tablet.resolve("retry", 0);
    for (const tablet of tablets) await this.#syncPatiently(tablet);
    await this.meet();
    for (const tablet of this.setting.roams ? tablets : tablets.slice(0, -1)) await tablet.sync();

    for (const action of referee.actionsById.values())
      ok(action.fate !== "queued", `One fate: ${describeAction(action)} has vanished.`);
    for (const { db } of world.nodes)
      deepStrictEqual(
        valuesByUuid(await db.query()),
        referee.committed.entries,
        "One fate: the server's data differs from its confirmed commits.",
      );
    referee.checkReports(world.rejections);
    for (const kind of new Set(
      [...referee.actionsById.values()].flatMap(({ calls }) => calls.map((one) => one.kind)),
    )) {
      const expected = valuesByUuid(await callsOf((world.nodes[0] as TestNode).db, kind).query());
      for (const tab of tablets.flatMap(({ tabs }) => tabs))
        deepStrictEqual(
          [tab.status().unsent, valuesByUuid(await callsOf(tab, kind).query())],
          [0, expected],
          "Progress: a tablet differs from the server.",
        );
    }
  }
}

export const choose = <const T>(choices: readonly T[], die: number): T => choices[die % choices.length] as T;

const valuesByUuid = (page: {
  readonly entries: readonly { uuid: string; attributes: Values }[];
}): Map<string, Values> => new Map(page.entries.map(({ attributes, uuid }) => [uuid, withoutEmpty(attributes)]));
