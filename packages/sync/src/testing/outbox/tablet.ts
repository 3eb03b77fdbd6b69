import { deepStrictEqual, ok } from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { type Client, type EntryDraft, subscribeDraft } from "@concordat/client";
import type { SyncRequest } from "@concordat/client/protocol";
import type { Kinds } from "@concordat/replica";
import type { Device, Library, TestNode } from "../sync-world.js";
import { type Action, actionIdsIn, isVisible, type Plan, type Situation } from "./actions.js";
import { callsOf, type Fixtures, RELEASES, type Values } from "./cafe.js";
import { describeAction, type Referee } from "./referee.js";

/** Loses one request that carries writes, or its response, after letting `after` such requests pass. */
export interface Loss {
  readonly of: "request" | "response";
  readonly after: number;
}

/** A real client, together with the record of what its user has done. */
export class Tablet {
  db!: Client<Kinds>;
  release: 0 | 1 = 0;
  /** The first violation that the referee has found during a request. It is thrown after the sync. */
  #violation: unknown;
  #loss: Loss | undefined;
  /** The actions in the order in which they were last queued. */
  readonly #history = new Set<Action>();
  #form: EntryDraft<Values> | undefined;
  #closeForm: (() => void) | undefined;

  constructor(
    private readonly device: Device,
    private readonly fixtures: Fixtures,
    private readonly referee: Referee,
    private readonly library: Library | undefined,
  ) {}

  async reload(): Promise<void> {
    this.#closeForm?.();
    this.#form = undefined;
    await this.db?.close();
    this.db = await this.device.openTab({ kinds: RELEASES[this.release], fetch: this.#fetch }, this.library);
  }

  situation(id: string, pick: number): Situation {
    return {
      id,
      pick,
      fixtures: this.fixtures,
      history: [...this.#history],
      isCounter: (name) => this.#isCounter(name),
      read: async ({ kind, uuid }) => (await callsOf(this.db, kind).get(uuid))?.attributes,
      newUuid: () => this.db.newUuid(),
    };
  }

  /** Enters an assignment in the product's form without saving it, and opens the form if necessary. */
  async type({ calls }: Plan): Promise<void> {
    if (!this.#form) {
      const entry = await callsOf(this.db, "product").get(this.fixtures.product.uuid);
      this.#closeForm = subscribeDraft(this.db, "product", entry as never, (draft) => {
        this.#form = draft as EntryDraft<Values>;
      });
    }
    await setImmediate();
    const { crates, marks } = Object(calls[0]?.values);
    this.#form?.set({ crates, marks: { ...Object(this.#form.values.marks), ...marks.set } });
  }

  /** @param syncsMeanwhile whether the server's responses arrive while the transaction's callback is running. */
  async perform(id: string, plan: Plan, syncsMeanwhile: boolean): Promise<void> {
    const action: Action = {
      ...plan,
      id,
      fate: "queued",
      bases: [],
      wasRefused: false,
      isTrimmed: false,
      timesQueued: 0,
      timesListed: 0,
    };
    this.#queue(action);
    if (plan.assigns && this.#isCounter(plan.assigns))
      for (const one of this.#history) one.isTrimmed ||= one.assigns === plan.assigns && one.fate === "listed";
    if (plan.isUpload) {
      for (const { kind, uuid } of plan.calls) await callsOf(this.db, kind).putFile(uuid, "photo", new File([id], id));
    } else if (plan.assigns === "crates") {
      await setImmediate();
      await this.#form?.save();
    } else await this.#transact(action, syncsMeanwhile ? this.db.sync() : undefined);
    this.#observeItems();
  }

  /** Syncs, and returns whether the loss has occurred. */
  async sync(loss?: Loss): Promise<boolean> {
    this.#loss = loss;
    let isLost = false;
    await this.db.sync().catch((error: unknown) => {
      isLost = loss !== undefined && this.#loss === undefined;
      if (!isLost) throw this.#violation ?? error;
    });
    this.#loss = undefined;
    this.#observeItems();
    return isLost;
  }

  /** Returns the actions of each item that the client lists. */
  items(): { readonly id: string; readonly actions: Action[] }[] {
    return this.db.status().rejected.map(({ id, writes }) => {
      const ids = writes.flatMap(({ changes }) => actionIdsIn(changes));
      return { id, actions: [...this.#history].filter((one) => ids.includes(one.id)) };
    });
  }

  async resolve(choice: "retry" | "discard", pick: number): Promise<void> {
    const items = this.items();
    const item = items[pick % items.length];
    if (item === undefined) return;
    for (const action of item.actions) {
      if (choice === "discard") action.fate = "discarded";
      // A retry skips the values that the user has typed over.
      else if (action.name === "edit" && action !== item.actions.at(-1)) action.fate = "replaced";
      else this.#queue(action);
    }
    await this.db[choice](item.id);
    this.#observeItems();
  }

  #queue(action: Action): void {
    this.#history.delete(action);
    const bases = action.isTrimmed ? [] : action.basesAmong([...this.#history].filter(isVisible));
    this.#history.add(Object.assign(action, { bases, fate: "queued", wasRefused: false }));
    action.timesQueued += 1;
    this.referee.actionsById.delete(action.id);
    this.referee.actionsById.set(action.id, action);
  }

  async #transact(action: Action, syncing: Promise<void> | undefined): Promise<void> {
    try {
      await this.db.transact(async (transaction) => {
        await syncing;
        for (const { kind, op, uuid, values } of action.calls) {
          const calls = callsOf(transaction, kind);
          const { stock, ...others } = values;
          const named = this.release === 1 && stock ? { ...others, left: stock } : values;
          if (op === "create") await calls.create(named, { uuid });
          else await (op === "delete" ? calls.delete(uuid) : calls[op](uuid, named));
        }
      });
    } catch (error) {
      // The other tablet's payment or void has arrived during the callback, so the user gets an error at once.
      const isShared = action.calls.some(({ uuid }) =>
        [this.fixtures.sharedOrder?.uuid, this.fixtures.sharedSale?.uuid].includes(uuid),
      );
      if (!syncing || !isShared || Object(error).name !== "ReplicaError") throw this.#violation ?? error;
      action.fate = "discarded";
    }
  }

  #observeItems(): void {
    if (this.#violation) throw this.#violation;
    const items = this.items().map(({ actions }) => actions);
    for (const action of this.#history) {
      const [label, holders] = [describeAction(action), items.filter((item) => item.includes(action))];
      if (action.fate === "queued" && holders.length > 0) {
        const hasRejectedBase = action.bases.some((base) => !isVisible(base) || items.flat().includes(base));
        ok(action.wasRefused || hasRejectedBase, `No bystander: ${label} is listed without a cause.`);
        const isSeparated = action.bases.some((base) =>
          items.some((item) => item.includes(base) && item !== holders[0]),
        );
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

  #isCounter(name: string): boolean {
    return name !== "shelf" || this.release === 1;
  }

  readonly #fetch: Device["fetch"] = async (url, { signal: _, ...init }) => {
    const request: SyncRequest | undefined = init.method === "POST" ? JSON.parse(init.body) : undefined;
    const lost = !request || request.writes.some(({ operations }) => operations) ? this.#takeLoss() : undefined;
    if (lost === "request") throw new TypeError("The request was lost.");
    const headers = { ...init.headers, "x-session": this.device.session };
    const response = await (this.device.node as TestNode).handle(new Request(url, { ...init, headers }));
    const text = await response.text();
    try {
      const answer = JSON.parse(text);
      const upload = [...this.#history].findLast(({ isUpload, subject }) => isUpload && url.includes(subject));
      if (request) this.referee.observeExchange(request, answer);
      else if (upload && (answer.token || answer.rejected)) this.referee.observeUpload(upload, !answer.rejected);
    } catch (error) {
      this.#violation ??= error;
    }
    if (lost === "response") throw new TypeError("The response was lost.");
    return new Response(text, response);
  };

  #takeLoss(): Loss["of"] | undefined {
    const loss = this.#loss;
    this.#loss = loss?.after ? { ...loss, after: loss.after - 1 } : undefined;
    return this.#loss ? undefined : loss?.of;
  }
}
