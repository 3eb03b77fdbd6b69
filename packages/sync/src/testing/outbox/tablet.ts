import { deepStrictEqual, ok } from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { type Client, type EntryDraft, subscribeDraft } from "@concordat/client";
import type { Kinds } from "@concordat/replica";
import {
  type Action,
  actionIdsIn,
  createAction,
  describeAction,
  isVisible,
  type Plan,
  type Situation,
} from "./actions.js";
import { callsOf, type Fixtures, makeCall, RELEASES, type Values } from "./cafe.js";
import type { Connection, Incident } from "./connection.js";
import type { Referee } from "./referee.js";

export interface TabletOptions {
  readonly tabCount: number;
}

/** An item of `status().rejected`, with the actions that it contains. */
export interface Item {
  readonly id: string;
  readonly actions: readonly Action[];
  readonly mayHaveBeenApplied: boolean;
}

/** Runs inside the callback of a transaction or of a retry. */
export type Callback = (transaction: object) => Promise<void>;

/** The tabs of a real client, together with the record of what their user has done. */
export class Tablet {
  readonly tabs: Client<Kinds>[] = [];
  /** The index of the tab that the user is using. */
  tab = 0;
  release: 0 | 1 = 0;
  /** The actions in the order in which they were last queued. */
  readonly history = new Set<Action>();
  #form: EntryDraft<Values> | undefined;
  #formTab = 0;
  #lastPlace = 0;
  #closeForm: (() => void) | undefined;

  constructor(
    readonly connection: Connection,
    readonly fixtures: Fixtures,
    private readonly referee: Referee,
    private readonly options: TabletOptions,
  ) {}

  get db(): Client<Kinds> {
    return this.tabs[this.tab] as Client<Kinds>;
  }

  /** Closes and opens all tabs. */
  async reload(): Promise<void> {
    const [{ device, fetch }, { tabCount }] = [this.connection, this.options];
    this.#closeForm?.();
    this.#form = undefined;
    for (const tab of this.tabs.splice(0)) await tab.close();
    while (this.tabs.length < tabCount) this.tabs.push(await device.openTab({ kinds: RELEASES[this.release], fetch }));
  }

  situation(id: string, pick: number): Situation {
    const { db } = this;
    return {
      id,
      pick,
      fixtures: this.fixtures,
      history: [...this.history],
      isCounter: (name) => this.#isCounter(name),
      read: async ({ kind, uuid }) => (await callsOf(db, kind).get(uuid))?.attributes,
      query: async (kind, where) => (await callsOf(db, kind).query({ where })).entries,
      newUuid: () => db.newUuid(),
    };
  }

  /** Enters an assignment in the product's form without saving it, and opens the form in the current tab if necessary. */
  async type({ calls }: Plan): Promise<void> {
    if (!this.#form || this.#formTab !== this.tab) {
      this.#closeForm?.();
      this.#formTab = this.tab;
      const entry = await callsOf(this.db, "product").get(this.fixtures.product.uuid);
      this.#closeForm = subscribeDraft(this.db, "product", entry as never, (draft) => {
        this.#form = draft as EntryDraft<Values>;
      });
    }
    await setImmediate();
    const { crates, marks } = Object(calls[0]?.values);
    this.#form?.set({ crates, marks: { ...Object(this.#form.values.marks), ...marks.set } });
  }

  /** @param wait runs in the transaction's callback, after the user has read the values and before the writes. */
  async perform(id: string, plan: Plan, wait?: Callback): Promise<Action> {
    const action = createAction(id, plan);
    const queue = this.#prepare([action]);
    if (plan.assigns && this.#isCounter(plan.assigns))
      for (const one of this.history) one.isTrimmed ||= one.assigns === plan.assigns && one.fate === "listed";
    if (plan.isUpload) {
      for (const { kind, uuid } of plan.calls) await callsOf(this.db, kind).putFile(uuid, "photo", new File([id], id));
    } else if (plan.assigns === "crates") {
      await setImmediate();
      await this.#form?.save();
    } else
      await this.db.transact(async (transaction) => {
        await wait?.(transaction);
        for (const call of plan.code ?? plan.calls) await makeCall(transaction, call, this.release);
      });
    queue();
    await this.observeItems();
    return action;
  }

  /** Syncs the current tab or the given tabs, and returns whether the sync has failed for an expected reason. */
  async sync(script: readonly Incident[] = [], tabs = [this.db]): Promise<boolean> {
    const { connection } = this;
    const { failureCount, script: interrupted } = connection;
    connection.script = [...script];
    const results = await Promise.allSettled(tabs.map((tab) => tab.sync()));
    connection.script = interrupted;
    const failure = results.find((one) => one.status === "rejected");
    // A node that lacks an entry lets a resent transaction wait for it.
    const isWaiting = this.referee.circumstances.roams && failure?.reason.code === "server_busy";
    if (!failure) connection.observeSuccess();
    else if (connection.failureCount === failureCount && !isWaiting) throw connection.violation ?? failure.reason;
    await this.observeItems();
    return failure !== undefined;
  }

  /**
   * Starts a sync whose requests wait until the returned function is called. A callback needs this to sync its own tab,
   * because a sync that starts later would wait for that callback.
   */
  holdSync(script: readonly Incident[] = []): () => Promise<void> {
    let open: () => void;
    this.connection.gate = new Promise((resolve) => {
      open = resolve;
    });
    const syncing = this.sync(script);
    return async () => {
      open();
      await syncing;
    };
  }

  items(): Item[] {
    return this.db.status().rejected.map(({ id, mayHaveBeenApplied, writes }) => {
      const ids = writes.flatMap(({ changes }) => actionIdsIn(changes));
      const actions = [...this.history].filter((one) => ids.includes(one.id));
      return { id, mayHaveBeenApplied, actions: actions.sort((one, other) => one.place - other.place) };
    });
  }

  /** Retries or discards one of the items, if there are any. */
  async resolve(choice: "retry" | "discard", pick: number): Promise<void> {
    const items = this.items();
    const item = items[pick % items.length];
    if (item === undefined) return;
    if (choice === "retry" && !item.actions.some(({ isNeverRetried }) => isNeverRetried)) {
      await this.retry(item);
      return;
    }
    for (const action of item.actions) Object.assign(action, { fate: "discarded" }).uses.add("client.discard");
    await this.db.discard(item.id);
    await this.observeItems();
  }

  /** Retries an item. Returns false if another tab has retried or discarded the item while `amend` was running. */
  async retry({ actions, id }: Item, amend?: Callback): Promise<boolean> {
    // A retry skips the values that the user has typed over.
    const replaced = actions.filter((one) => one.name === "edit" && one !== actions.at(-1));
    const retried = actions.filter((one) => !replaced.includes(one));
    const [queue, timesQueued] = [this.#prepare(retried), retried.map((one) => one.timesQueued)];
    // A retry overwrites the values that are visible when it begins.
    const first = retried.find(({ saw }) => saw);
    const visible = first?.saw && (await callsOf(this.db, first.saw.kind).get(first.saw.uuid))?.attributes;
    await (amend ? this.db.retry(id, amend) : this.db.retry(id));

    const isOwn = retried.every((one, at) => one.fate === "listed" && one.timesQueued === timesQueued[at]);
    if (isOwn) {
      for (const action of replaced) action.fate = "replaced";
      for (const action of retried) {
        const names = action === first ? Object.keys(action.saw?.values ?? {}) : [];
        action.saw &&= { ...action.saw, values: Object.fromEntries(names.map((name) => [name, visible?.[name]])) };
        action.uses.add("client.retry");
        for (const partner of amend ? retried : []) action.partners.add(partner);
      }
      queue();
    }
    await this.observeItems();
    return isOwn;
  }

  /** Compares the client's list of rejections with the fates of the actions, and records the new rejections. */
  async observeItems(): Promise<void> {
    // A tab learns of another tab's writes asynchronously.
    if (this.tabs.length > 1) await setImmediate();
    if (this.connection.violation) throw this.connection.violation;
    const items = this.items();
    const listed = items.flatMap(({ actions }) => actions);
    const hasCause = ({ bases, hasLostBase, unseenBases, wasRefused }: Action): boolean =>
      wasRefused || hasLostBase || [...bases, ...unseenBases].some((one) => !isVisible(one) || listed.includes(one));
    for (const action of this.history) {
      const [label, holders] = [describeAction(action), items.filter(({ actions }) => actions.includes(action))];
      const isInDoubt = holders.some(({ mayHaveBeenApplied }) => mayHaveBeenApplied);
      const isElsewhere = action.fate === "applied" && isInDoubt && this.referee.circumstances.roams;
      action.wasInDoubt ||= isInDoubt;
      if ((action.fate === "queued" || isElsewhere) && holders.length > 0) {
        const partners = [...action.partners].filter((one) => holders[0]?.actions.includes(one));
        ok([action, ...partners].some(hasCause), `No bystander: ${label} is listed without a cause.`);
        // A base is no longer an earlier transaction if it was retried during the callback, or after a roaming tablet
        // had resent it.
        const isSeparated = action.bases
          .filter((base) => !action.unseenBases.includes(base))
          .filter((base) => !(this.referee.circumstances.roams && base.place > action.place))
          .some((base) => items.some((item) => item.actions.includes(base) && item !== holders[0]));
        ok(action.isTrimmed || !isSeparated, `No orphan: ${label} could be retried without its base.`);
        action.fate = "listed";
        action.timesListed += 1;
      }
      deepStrictEqual(
        holders.length,
        Number(action.fate === "listed"),
        `One fate: ${label} is ${action.fate}, and is in ${holders.length} items.`,
      );
    }
  }

  /** Finds the bases of actions among those that are visible now. The returned function records the actions as queued. */
  #prepare(actions: readonly Action[]): () => void {
    const findBases = (action: Action, at: number): readonly Action[] =>
      action.isTrimmed ? [] : action.basesAmong([...[...this.history].filter(isVisible), ...actions.slice(0, at)]);
    const prepared = actions.map((action, at) => {
      const bases = findBases(action, at);
      return { action, bases, before: new Map(bases.map((base) => [base, { ...base }])) };
    });
    return () => {
      for (const { action, bases, before } of prepared) {
        const unseenBases = [...bases, ...findBases(action, 0)].filter(
          (base) => base.timesQueued !== before.get(base)?.timesQueued,
        );
        const hasLostBase = bases.some((base) => base.timesListed !== before.get(base)?.timesListed);
        this.history.delete(action);
        this.history.add(Object.assign(action, { bases, unseenBases, hasLostBase, fate: "queued", wasRefused: false }));
        action.timesQueued += 1;
        action.place = this.#takePlace();
        this.referee.actionsById.delete(action.id);
        this.referee.actionsById.set(action.id, action);
      }
    };
  }

  #takePlace(): number {
    this.#lastPlace += 1;
    return this.#lastPlace;
  }

  #isCounter(name: string): boolean {
    return name !== "shelf" || this.release === 1;
  }
}
