import { deepStrictEqual, ok } from "node:assert/strict";
import { SILENT_LOG } from "@concordat/replica";
import fc from "fast-check";
import { Device, type Library, SyncWorld, type TestNode } from "../sync-world.js";
import { THEMES, type Theme } from "./actions.js";
import { callsOf, createFixtures, type Fixtures, RELEASES } from "./cafe.js";
import { withoutEmpty } from "./ledger.js";
import { describeAction, Referee } from "./referee.js";
import { type Loss, Tablet } from "./tablet.js";

const STEP_WEIGHTS = { act: 20, sync: 4, "lossy sync": 4, retry: 6, discard: 1, reload: 1, upgrade: 1 } as const;

interface Step {
  readonly type: keyof typeof STEP_WEIGHTS;
  /** The source of all choices within the step. */
  readonly dice: readonly [number, number, number, number];
}

export interface History {
  readonly themes: readonly Theme[];
  readonly tabletCount: number;
  /** Whether every sync continues after a loss, so that the history must end as it would without losses and reloads. */
  readonly isComparable: boolean;
  readonly steps: readonly Step[];
}

export interface Versions {
  readonly client?: Library;
  readonly server?: Library;
}

export const histories = (themes: readonly Theme[]): fc.Arbitrary<History> => {
  const types = Object.entries(STEP_WEIGHTS).flatMap(([type, weight]) =>
    Array<Step["type"]>(weight).fill(type as Step["type"]),
  );
  const die = fc.nat(839);
  const step = fc.record({ type: fc.constantFrom(...types), dice: fc.tuple(die, die, die, die) });
  return fc.noBias(
    fc.record({
      themes: fc.array(fc.constantFrom(...themes), { minLength: 1, maxLength: 2 }),
      tabletCount: fc.constantFrom(1, 1, 2),
      isComparable: fc.constantFrom(false, false, false, true),
      steps: fc.array(step, { minLength: 12, maxLength: 28, size: "max" }),
    }),
  );
};

/** Plays a history with real clients and a real route in memory, and throws if it violates one of the assertions. */
export const checkHistory = async (history: History, versions: Versions = {}): Promise<void> => {
  const outcome = await new Run(history, versions, true).play();
  if (!history.isComparable) return;
  deepStrictEqual(
    outcome,
    await new Run(history, versions, false).play(),
    "Faults change nothing: the outcomes differ.",
  );
};

/** The verdicts of `allows`. Each sync has one of them. */
const VERDICTS: readonly ((write: {
  readonly kind: string;
  readonly values: Record<string, unknown> | undefined;
}) => boolean)[] = [
  () => true,
  () => false,
  ({ kind, values }) => kind !== "line" && values?.status !== "paid" && !values?.photo && values?.seats !== 3,
  ({ values }) => values !== undefined && values.status !== "open" && values.status !== "taken",
  ({ kind, values = {} }) =>
    kind !== "sale" &&
    !values.photo &&
    ["stock", "left", "crates", "shelf"].every((name) => !(Number(values[name]) > 100)),
];

class Run {
  /**
   * An upgrade changes a default on purpose. Without a log of its own, the replica would print a warning about that.
   */
  readonly #world = new SyncWorld({ replica: { kinds: RELEASES[0], log: { ...SILENT_LOG } } });
  readonly #tablets: Tablet[] = [];
  /** A client gives up its reports after three failed requests, so no tablet has more than two losses in a row. */
  readonly #lossesInRow = new Map<Tablet, number>();
  readonly #log: string[] = [];
  #node!: TestNode;
  #referee!: Referee;

  constructor(
    private readonly history: History,
    private readonly versions: Versions,
    private readonly hasFaults: boolean,
  ) {}

  /** Returns the final data and items, without their random UUIDs. */
  async play(): Promise<unknown> {
    try {
      await this.#start();
      for (const [at, step] of this.history.steps.entries()) await this.#take(step, at);
      await this.#finish();
      const data = [...this.#referee.committed.entries.values()].map((values) => ({
        ...values,
        sale: "",
        shift: "",
        folder: "",
      }));
      return [data, this.#tablets.map((tablet) => tablet.items().map(({ actions }) => actions.map(describeAction)))];
    } catch (cause) {
      throw new Error([Object(cause).message, ...this.#log].join("\n  "), { cause });
    } finally {
      await this.#world.close();
    }
  }

  async #start(): Promise<void> {
    const { tabletCount, themes } = this.history;
    this.#node = await this.#world.addNode({ library: this.versions.server });
    const [needed, fixtures] = [themes.flatMap((theme) => THEMES[theme].needs), [] as Fixtures[]];
    await this.#node.db.transact(async (transaction) => {
      while (fixtures.length < tabletCount) fixtures.push(await createFixtures(transaction, needed, fixtures[0]));
    });
    this.#referee = new Referee(fixtures.flatMap(Object.values), tabletCount);
    this.#setVerdict(0);
    for (const own of fixtures) {
      const tablet = new Tablet(new Device(this.#world, "ann"), own, this.#referee, this.versions.client);
      this.#tablets.push(tablet);
      await tablet.reload();
      await tablet.sync();
    }
  }

  async #take({ dice, type }: Step, at: number): Promise<void> {
    const [who, first, second, third] = dice;
    const tablet = choose(this.#tablets, who);
    this.#log.push(`${at}: ${type} on tablet ${this.#tablets.indexOf(tablet)}`);
    this.#setVerdict(third);
    if (type === "act") await this.#act(tablet, String(at), dice);
    else if (type === "sync") await this.#sync(tablet);
    else if (type === "lossy sync")
      await this.#sync(tablet, { of: choose(["request", "response"], first), after: choose([0, 0, 1, 2], second) });
    else if (type === "retry" || type === "discard") await tablet.resolve(type, first);
    else if (type === "upgrade") await this.#upgrade();
    else if (this.hasFaults) await tablet.reload();
    const items = tablet.items().map(({ actions }) => actions.map(({ id }) => id).join("+"));
    if (items.length > 0) this.#log.push(`  listed: ${items.join(", ")}`);
  }

  async #act(tablet: Tablet, id: string, [who, first, pick, third]: Step["dice"]): Promise<void> {
    const { planners } = THEMES[choose(this.history.themes, who >> 1)];
    const plan = await choose(planners, first)(tablet.situation(id, pick));
    // The user must deal with a listed item first.
    if (plan === undefined) return tablet.resolve("retry", first);
    const isInterrupted = third % 7 === 0;
    this.#log.push(`  ${plan.name} ${plan.subject}${isInterrupted ? ", during a sync" : ""}`);
    if (plan.assigns === "crates") {
      await tablet.type(plan);
      if (isInterrupted) await this.#sync(tablet);
      if (first % 2 === 0) await tablet.resolve(choose(["retry", "discard"], first >> 1), pick);
    }
    await tablet.perform(id, plan, isInterrupted);
  }

  async #sync(tablet: Tablet, loss?: Loss): Promise<void> {
    const losses = this.#lossesInRow.get(tablet) ?? 0;
    const isLost = await tablet.sync(this.hasFaults && losses < 2 ? loss : undefined);
    this.#lossesInRow.set(tablet, isLost ? losses + 1 : 0);
    if (isLost) this.#log.push(`  a ${loss?.of} is lost`);
    if (isLost && this.history.isComparable) await this.#sync(tablet);
  }

  async #upgrade(): Promise<void> {
    if (this.#tablets[0]?.release === 1) return;
    await this.#node.restart(RELEASES[1]);
    for (const tablet of this.#tablets) await Object.assign(tablet, { release: 1 }).reload();
  }

  /** Settles the queues under the last verdict, retries one item of each tablet, and checks the final state. */
  async #finish(): Promise<void> {
    const [{ db }, referee, tablets] = [this.#node, this.#referee, this.#tablets];
    this.#log.push("finish");
    for (const tablet of tablets) await tablet.sync();
    this.#setVerdict(0);
    for (const tablet of tablets) await tablet.resolve("retry", 0);
    for (const tablet of [...tablets, ...tablets.slice(0, -1)]) await tablet.sync();

    for (const action of referee.actionsById.values())
      ok(action.fate !== "queued", `One fate: ${describeAction(action)} has vanished.`);
    const { entries } = await db.query();
    const stored = new Map(entries.map(({ attributes, uuid }) => [uuid, withoutEmpty(attributes)]));
    deepStrictEqual(
      stored,
      referee.committed.entries,
      "One fate: the server's data differs from its confirmed commits.",
    );
    if (!this.versions.server) referee.checkReports(this.#world.rejections);
    for (const kind of this.#kindsInUse()) {
      const read = async (owner: object) =>
        new Map(
          (await callsOf(owner, kind).query()).entries.map(({ attributes, uuid }) => [uuid, withoutEmpty(attributes)]),
        );
      const expected = await read(db);
      for (const tablet of tablets)
        deepStrictEqual(
          [tablet.db.status().unsent, await read(tablet.db)],
          [0, expected],
          "Progress: a tablet differs from the server.",
        );
    }
  }

  #kindsInUse(): Set<string> {
    return new Set([...this.#referee.actionsById.values()].flatMap(({ calls }) => calls.map(({ kind }) => kind)));
  }

  #setVerdict(die: number): void {
    this.#world.grant("ann", ["north"], {
      kinds: Object.keys(RELEASES[0]) as never,
      allows: ({ after, kind }) => choose(VERDICTS, die)({ kind, values: after?.attributes }),
    });
  }
}

const choose = <const T>(choices: readonly T[], die: number): T => choices[die % choices.length] as T;
