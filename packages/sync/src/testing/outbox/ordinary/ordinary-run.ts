import { deepStrictEqual, rejects } from "node:assert/strict";
import type { Uuid } from "@concordat/replica";
import { SyncWorld, seededRandom, type TestNode } from "../../sync-world.js";
import { type Action, describeAction, hasCallback, type Plan } from "../actions.js";
import { type Call, callsOf, makeCall, RELEASES } from "../cafe.js";
import type { Fault, Incident } from "../connection.js";
import { isCommitted } from "../referee.js";
import { Stage } from "../stage.js";
import type { Callback, Tablet } from "../tablet.js";
import { Aftermath } from "./aftermath.js";
import { type Amendment, findAmountEntry, planAmendment } from "./amendments.js";
import { Dice, type OrdinaryHistory, type Step } from "./ordinary-history.js";
import { expectRepeatable, READ_METHODS } from "./repeated-reads.js";

const FAULTS: readonly (Fault | undefined)[] = [
  undefined,
  "lost request",
  "lost response",
  "bad gateway",
  "delayed request",
  "delayed request",
  "duplicated request",
  "duplicated request",
];

/** The methods and options through which every action passes. */
const ALWAYS_USED = [
  ...["url", "user", "storage", "fetch"].map((name) => `openClient.${name}`),
  "client.sync",
  "createSync.rightsOf",
  "createSync.onRejection",
  "rights.user",
  "rights.allows",
];

/** The server starts without its data before one in so many steps. */
const EMPTY_SERVER_STEPS = 30;

/** Plays one history of the ordinary profile. See the README in the parent folder. */
export class OrdinaryRun {
  readonly #stage: Stage;
  #dice!: Dice;
  /** The IDs of actions are numbers. A step has ten of them, because it can contain several actions. */
  #nextId = 0;
  /** Whether the current event interrupts a request or a callback. Nothing interrupts that event in turn. */
  #isInterrupting = false;

  constructor(private readonly history: OrdinaryHistory) {
    this.#stage = new Stage(history.setting);
  }

  /** Returns the actions of the history, or throws if the history violates one of the assertions. */
  async play(): Promise<Action[]> {
    const stage = this.#stage;
    const takeSteps = async (): Promise<void> => {
      stage.log.push(this.history.description);
      for (const step of this.history.steps) await this.#take(step);
      for (const tablet of stage.tablets) while (tablet.connection.lateRequests.length > 0) await this.#deliver(tablet);
    };
    await stage.play(takeSteps, () => new Aftermath(stage, new Dice(`ordinary ${this.history.seed} aftermath`)).play());
    const actions = [...stage.referee.actionsById.values()];
    for (const { uses } of actions) for (const name of ALWAYS_USED) uses.add(name);
    return actions;
  }

  async #take({ at, type }: Step): Promise<void> {
    const [stage, dice] = [this.#stage, new Dice(`ordinary ${this.history.seed} step ${at}`)];
    [this.#dice, this.#nextId] = [dice, 10 * at];
    const tablet = dice.pick(stage.tablets);
    tablet.tab = dice.roll() % tablet.tabs.length;
    stage.world.nowMs += 1_000;
    stage.log.push(`${at}: ${type} in tab ${tablet.tab} of tablet ${stage.tablets.indexOf(tablet)}`);
    if (new Dice(`ordinary ${this.history.seed} server ${at}`).oneIn(EMPTY_SERVER_STEPS))
      await this.#meetEmptyServer(tablet);
    this.#changeVerdict();
    if (type === "act") await this.#act(tablet);
    else if (type === "sync") await tablet.sync([], dice.oneIn(2) ? tablet.tabs : [tablet.db]);
    else if (type === "troubled sync") await this.#syncWithTrouble(tablet);
    else if (type === "retry" || type === "discard") await tablet.resolve(type, dice.roll());
    else if (type === "amend") await this.#amend(tablet);
    else if (type === "office") await this.#writeInOffice(tablet);
    else if (type === "deliver") await this.#deliver(tablet);
    else if (type === "reopen") await this.#reopen(tablet);
    else if (type === "roam") await this.#roam(tablet);
    else await this.#replicate(tablet);
    await tablet.observeItems();
    stage.logItems(tablet);
  }

  #changeVerdict(): void {
    this.#stage.setVerdict(this.#dice.oneIn(3) ? 0 : this.#dice.roll());
  }

  async #act(tablet: Tablet): Promise<void> {
    const [dice, id] = [this.#dice, this.#takeId()];
    const { planners } = dice.pick(this.history.setting.themes);
    const plan = await dice.pick(planners)(tablet.situation(id, dice.roll()));
    // The user must deal with a listed item first.
    if (plan === undefined) return tablet.resolve("retry", dice.roll());
    this.#stage.log.push(`  ${plan.name} ${id}`);
    if (plan.assigns === "crates") await tablet.type(plan);
    const uses = new Set(methodsOf(plan));
    const wait = hasCallback(plan) ? this.#drawWait(tablet, plan.toleratesOtherTabs === true, uses) : undefined;
    const action = await tablet.perform(id, plan, wait);
    for (const name of uses) action.uses.add(name);
  }

  /** Retries an item with a correction of one of its actions. */
  async #amend(tablet: Tablet): Promise<void> {
    const dice = this.#dice;
    const item = dice.pick(tablet.items());
    if (!item || item.actions.some(({ isNeverRetried }) => isNeverRetried)) return this.#act(tablet);
    const action = dice.pick(item.actions.filter(findAmountEntry));
    if (!action) return tablet.resolve("retry", dice.roll());

    const situation = tablet.situation(action.id, dice.roll());
    const isVisible = (await situation.read(findAmountEntry(action) as Call)) !== undefined;
    // A device cannot know of an original that only another node has. The limitations describe that case.
    if (isCommitted(action) && !isVisible) return this.#replicate(tablet);
    if (this.history.setting.roams) tablet.connection.lateRequests.length = 0;

    const uses = new Set(["retry.amend"]);
    const wait = this.#drawWait(
      tablet,
      item.actions.every((one) => one.toleratesOtherTabs),
      uses,
    );
    const { timesQueued } = action;
    let amendment: Amendment | undefined;
    const amend: Callback = async (transaction) => {
      const read = async ({ kind, uuid }: Pick<Call, "kind" | "uuid">) =>
        (await callsOf(transaction, kind).get(uuid))?.attributes;
      amendment = await planAmendment(action, { ...situation, read });
      this.#stage.log.push(`  amend ${describeAction(action)}: ${amendment?.name ?? "nothing"}`);
      await wait?.(transaction);
      for (const call of amendment?.calls ?? []) await makeCall(transaction, call, tablet.release);
    };
    try {
      if (!(await tablet.retry(item, amend))) return;
      action.calls = [...action.calls, ...(amendment?.calls ?? [])];
      for (const one of item.actions) one.bases = one.bases.filter((base) => one.basesAmong([base]).length > 0);
      for (const name of uses) action.uses.add(name);
    } catch (error) {
      // A retry may refuse to correct an entry that another node, or another tab's retry, has saved after all.
      // It also refuses to correct an item that another tab has retried or discarded.
      const isSaved = amendment?.corrected && (isCommitted(action) || action.timesQueued > timesQueued);
      const isUnlisted = !tablet.items().some(({ id }) => id === item.id);
      if (Object(error).code !== "version_mismatch" || !(isSaved || isUnlisted)) throw error;
      this.#stage.log.push("  the retry throws");
    }
  }

  /** Returns a wait for the callback of every third transaction, during which the data on the tablet changes. */
  #drawWait(tablet: Tablet, toleratesOtherTabs: boolean, uses: Set<string>): Callback | undefined {
    const dice = this.#dice;
    if (this.#isInterrupting || !dice.oneIn(3)) return undefined;
    const script = [{ fault: dice.oneIn(3) ? dice.pick(FAULTS) : undefined }];
    const finishOwnSync = tablet.tabs.length === 1 || dice.oneIn(4) ? tablet.holdSync(script) : undefined;
    const wait = (): Promise<void> =>
      this.#interrupt(tablet, "the callback waits", async (isOtherTab) => {
        if (dice.oneIn(2)) await this.#writeInOffice(tablet);
        if (finishOwnSync) await finishOwnSync();
        else if (!dice.oneIn(4)) await tablet.sync(script);
        if (!isOtherTab || !toleratesOtherTabs) return;
        for (let left = dice.pick([1, 1, 2]); left > 0; left -= 1) await this.#useTablet(tablet);
        if (dice.oneIn(2)) await tablet.sync();
      });
    // A callback that reads nothing before its wait must see the same state as one that does.
    if (dice.oneIn(2)) return wait;
    const method = dice.pick(READ_METHODS);
    const { uuid } = dice.pick(Object.values(tablet.fixtures));
    return (transaction) => {
      uses.add(`kind.${method}`);
      return expectRepeatable(transaction, method, uuid, wait);
    };
  }

  /** Syncs while the network loses, delays and duplicates requests, and while other things happen in between. */
  async #syncWithTrouble(tablet: Tablet): Promise<void> {
    const dice = this.#dice;
    const deliver = (): Promise<void> => {
      this.#changeVerdict();
      return this.#deliver(tablet);
    };
    const interrupt = (): Promise<void> =>
      this.#interrupt(tablet, "a request is open", async (isOtherTab) => {
        if (!isOtherTab || dice.oneIn(2)) await this.#useTablet(tablet);
        this.#changeVerdict();
        if (isOtherTab) await tablet.sync([{ fault: dice.oneIn(3) ? dice.pick(FAULTS) : undefined }]);
      });
    const drawIncident = (): Incident => ({
      fault: dice.oneIn(2) ? dice.pick(FAULTS) : undefined,
      ...dice.pick([
        {},
        {},
        { before: deliver },
        { during: deliver },
        { after: deliver },
        { after: deliver },
        { before: interrupt },
        { after: interrupt },
      ]),
    });
    const hasFailed = await tablet.sync(Array.from({ length: 3 }, drawIncident));
    if (hasFailed && dice.oneIn(2)) await tablet.sync(Array.from({ length: 3 }, drawIncident));
  }

  /** Runs `work` in the other tab, if there is one, while the current tab is busy. */
  async #interrupt(tablet: Tablet, when: string, work: (isOtherTab: boolean) => Promise<void>): Promise<void> {
    const busy = tablet.tab;
    this.#stage.log.push(`  while ${when}:`);
    await tablet.observeItems();
    tablet.tab = (busy + 1) % tablet.tabs.length;
    this.#isInterrupting = true;
    // The client orders its rejections by time, so the two tabs must not write in the same microsecond.
    this.#stage.world.nowMs += 1;
    await work(tablet.tab !== busy);
    this.#stage.world.nowMs += 1;
    this.#isInterrupting = false;
    tablet.tab = busy;
    this.#stage.log.push("  (end)");
  }

  async #useTablet(tablet: Tablet): Promise<void> {
    const use = this.#dice.pick(["act", "amend", "retry", "discard"]);
    if (use === "amend") return this.#amend(tablet);
    if (use === "act" || tablet.items().length === 0) return this.#act(tablet);
    this.#stage.log.push(`  ${use}`);
    await tablet.resolve(use, this.#dice.roll());
  }

  /** Delivers one of the late requests, in any order. */
  async #deliver({ connection: { lateRequests } }: Tablet): Promise<void> {
    const at = this.#dice.oneIn(2) ? lateRequests.length - 1 : this.#dice.roll() % lateRequests.length;
    await lateRequests.splice(at, 1)[0]?.();
  }

  async #writeInOffice({ connection, fixtures, release }: Tablet): Promise<void> {
    const id = this.#takeId();
    const newUuid = (): Uuid => `00000000-0000-4000-8000-${id.padStart(12, "0")}` as Uuid;
    const calls = this.#dice.pick(this.history.setting.themes).office?.({ fixtures, id, newUuid });
    if (!calls) return;
    this.#stage.log.push(`  the office writes ${id}`);
    await (connection.device.node as TestNode).db.transact(async (transaction) => {
      for (const call of calls) await makeCall(transaction, call, release);
    });
    this.#stage.referee.observeServerWrite(calls);
  }

  /** Reloads the page, after a sign-out, an erasure or an upgrade, or without any of them. */
  async #reopen(tablet: Tablet): Promise<void> {
    const how = this.#dice.pick(["client.close", "close.signOut", "close.erase", "openClient.kinds"]);
    this.#stage.log.push(`  ${how}`);
    const open = [...tablet.history].filter(({ fate }) => fate === "queued" || fate === "listed");
    for (const action of open) action.uses.add(how);
    if (how === "openClient.kinds") return this.#stage.upgrade();
    if (how === "close.signOut") await tablet.db.close({ signOut: true });
    if (how === "close.erase") await tablet.db.close({ erase: true });
    await tablet.reload();
    if (how === "close.erase")
      deepStrictEqual((await readFixtures(tablet)).filter(Boolean), [], "An erasure has kept downloaded entries.");
    if (!tablet.db.status().hasData) await this.#replicate(tablet);
  }

  /** Lets the tablet sync with a server that has started without its data. The right server then returns. */
  async #meetEmptyServer(tablet: Tablet): Promise<void> {
    this.#stage.log.push("  the server is empty");
    const world = new SyncWorld({ replica: { kinds: RELEASES[tablet.release] } });
    // The first node of every world would otherwise get the same domain.
    world.random = () => seededRandom("empty server");
    world.grant("ann", ["north"], { kinds: Object.keys(RELEASES[0]) as never });
    const read = async () => [tablet.db.status().unsent, tablet.items().length, await readFixtures(tablet)];
    const before = await read();
    try {
      tablet.connection.stranger = await world.addCluster();
      await rejects(tablet.db.sync(), { code: "wrong_database" }, "An empty server has served the tablet.");
    } finally {
      tablet.connection.stranger = undefined;
      await world.close();
    }
    deepStrictEqual(await read(), before, "An empty server has changed the data on the tablet.");
  }

  async #roam(tablet: Tablet): Promise<void> {
    const { device } = tablet.connection;
    device.node = this.#stage.world.nodes.find((node) => node !== device.node);
    if (this.#dice.oneIn(2)) await this.#syncWithTrouble(tablet);
  }

  /** Lets the tablet's node pull, so that the tablet receives the writes of the other node. */
  async #replicate(tablet: Tablet): Promise<void> {
    if (this.#isInterrupting) return;
    this.#stage.log.push("  the node pulls");
    await this.#stage.pull(tablet.connection.device.node as TestNode);
    await tablet.sync();
  }

  #takeId(): string {
    this.#nextId += 1;
    return String(this.#nextId);
  }
}

const readFixtures = ({ db, fixtures }: Tablet): Promise<unknown[]> =>
  Promise.all(Object.values(fixtures).map(({ kind, uuid }) => callsOf(db, kind).get(uuid)));

/** Returns the methods and options with which the application makes an action. */
const methodsOf = ({ assigns, calls, code = calls, isUpload }: Plan): string[] => {
  if (isUpload) return ["kind.putFile"];
  if (assigns === "crates") return ["draft.set", "draft.save"];
  const options = code.flatMap((one) => {
    if (one.op === "create") return ["client.newUuid", "create.uuid"];
    return "seen" in one ? ["modify.seen"] : [];
  });
  return ["client.transact", ...code.map(({ op }) => `kind.${op}`), ...options];
};
