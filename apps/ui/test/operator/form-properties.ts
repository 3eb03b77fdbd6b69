import type { JsonObject } from "@concordat/http-api/json";
import type { Uuid } from "@concordat/replica";
import { expectSame } from "../../../../packages/concordat/test/same-call/difference.js";
import type { Attribute } from "../../../../packages/concordat/test/same-call/model/schema.js";
import { filterValues, mapValues } from "../../../../packages/concordat/test/same-call/model/values.js";
import { undoAct } from "../../src/daemon/undo-act.js";
import { type DoneAct, type DoneActs, withAct, withoutUndone } from "../../src/model/data/done-acts.js";
import { startingValues } from "../../src/model/data/form-fields.js";
import { type Action, attempt, createForm, drawAction, duplicate, editForm, isUnique, restore } from "./actions.js";
import { NETWORK_FAULTS } from "./browser.js";
import type { Shop, Snapshot } from "./shop.js";

const without = (values: JsonObject | undefined, attributes: readonly Attribute[]): JsonObject =>
  filterValues(values ?? {}, (_, name) => attributes.every(({ storedName }) => storedName !== name));

export const editChangesOneField = async (shop: Shop): Promise<void> => {
  for (let count = 0; count < 4; count += 1) {
    const [item, attribute] = [await shop.pickItem(), shop.dice.pick(shop.attributes)];
    // The lines of an item follow it into another area.
    const isAffected = (values: JsonObject, uuid: string) =>
      uuid === item.uuid || (attribute.name === "area" && values.item === item.uuid);
    const readRest = async () =>
      mapValues(await shop.takeSnapshot(), (values, uuid) =>
        without(values, isAffected(values, uuid) ? [attribute] : []),
      );
    const before = await readRest();
    await attempt(editForm(shop, item, [attribute]));
    expectSame("edit", await readRest(), before, () => `the other values after an edit of ${attribute.name}`);
  }
};

const expectCreated = async (shop: Shop, action: Action, values: JsonObject, edited: readonly Attribute[]) => {
  const [change] = (await attempt(action))?.changes ?? [];
  if (change === undefined) return;
  const created = without((await shop.takeSnapshot())[change.uuid], edited);
  expectSame("creation", created, without(shop.withoutEmpty(values), edited), () => "the unedited values");
};

export const duplicateEqualsOriginal = async (shop: Shop): Promise<void> => {
  for (const item of await shop.list("item"))
    await expectCreated(shop, duplicate(shop, item), item.attributes, shop.attributes.filter(isUnique));
};

export const newEntryHasDefaults = async (shop: Shop): Promise<void> => {
  const [values, edited] = [startingValues(shop.schema, "item"), shop.attributes.filter(({ rules }) => rules.required)];
  // The form starts with an empty field for such a default, and the creation stores it like any other default.
  const emptyDefaults = shop.attributes.filter(({ rules }) => rules.default === "");
  const expected = { ...Object.fromEntries(emptyDefaults.map(({ storedName }) => [storedName, ""])), ...values };
  await expectCreated(shop, createForm(shop, values, edited), expected, edited);
};

/** Performs several actions, and undoes them in reverse order. */
export const undoRestoresEverything = async (shop: Shop): Promise<void> => {
  for (let round = 0; round < 2; round += 1) {
    let acts: DoneActs = [];
    const snapshots: Snapshot[] = [];
    for (let count = 0; count < 3 && (await shop.list("item")).length > 0; count += 1) {
      const [action, before] = [await drawAction(shop), await shop.takeSnapshot()];
      const act = await attempt(action);
      if (act === undefined) continue;
      if (act.undoing.kind === "none") expectSame("no undo", action.isFinal, true, () => "whether the form said so");
      acts = withAct(acts, act);
      snapshots.push(before);
    }
    for (let last = acts.at(-1); last; last = acts.at(-1)) {
      await expectUndone(shop, last, snapshots.pop() ?? {});
      acts = withoutUndone(acts, last);
    }
  }
  if (!shop.hasHistory) return;
  const [item, whole] = [await shop.pickItem(), await shop.takeSnapshot()];
  const [{ submit }, deleted] = [await restore(shop, item), await shop.takeSnapshot()];
  const act = await submit();
  await shop.expectEntries("restore", whole, () => "an entry after Restore");
  await expectUndone(shop, act, deleted);
};

export const undoKeepsOthersEntries = async (shop: Shop): Promise<void> => {
  const line = await shop.replica.create({ kind: "line" });
  const act = await attempt(duplicate(shop, await shop.pickItem()));
  if (act === undefined) return;
  await shop.replica.modify(line, { item: act.changes[0]?.uuid as Uuid });
  await undoAct(shop.api, act).catch(() => undefined);
  expectSame("undo of a creation", line in (await shop.takeSnapshot()), true, () => "whether the moved line exists");
};

const expectUndone = async (shop: Shop, act: DoneAct, before: Snapshot): Promise<void> => {
  shop.world.trace(() => `undo "${act.words}" by ${act.undoing.kind}`);
  const { count: skipped } = await undoAct(shop.api, act);
  await shop.expectEntries("undo", before, () => `an entry after undoing "${act.words}"`);
  expectSame("undo's message", skipped, 0, () => "the number of entries that were reportedly not restored");
};

/** Interrupts each action and each undo, and presses the button again. */
export const repetitionCountsOnce = async (shop: Shop): Promise<void> => {
  for (const fault of NETWORK_FAULTS) {
    const repeat = async <T>(press: () => Promise<T>): Promise<T | undefined> => {
      shop.world.trace(() => fault);
      shop.browser.fault = fault;
      if (fault === "silent resend") return press();
      await press().catch(() => undefined);
      // If the node has not accepted the first attempt, the repetition is an ordinary write.
      if (!shop.browser.wasAccepted) return press();
      const cancelSales = await sell(shop);
      const once = await shop.takeSnapshot();
      // After a restart, the web UI can only say that the first attempt may have been saved.
      const result = await (fault === "lost response" ? press() : press().catch(() => undefined));
      await shop.expectEntries("repetition", once, () => `an entry after a ${fault}`);
      await cancelSales();
      return result;
    };
    const [action, before] = [await drawAction(shop), await shop.takeSnapshot()];
    const act = await repeat(() => attempt(action));
    if (act === undefined || action.isFinal) continue;
    await repeat(() => undoAct(shop.api, act));
    await shop.expectEntries("repeated undo", before, () => `an entry after a ${fault} and an undo`);
  }
};

/** Saves another cell of the same row between a lost response and the repetition. */
export const repetitionSurvivesOtherWrites = async (shop: Shop): Promise<void> => {
  for (const { storedName } of shop.attributes.filter(({ merge }) => merge === "counter")) {
    const item = await shop.pickItem();
    const save = (name: string, value: number) =>
      shop.writer.change(item, { ...item.attributes, [name]: value }).catch(() => undefined);
    shop.browser.fault = shop.dice.pick(NETWORK_FAULTS.filter((fault) => fault !== "silent resend"));
    await save(storedName, 60);
    shop.browser.fault = shop.dice.pick([undefined, ...NETWORK_FAULTS]);
    await save("shelf", 99);
    await save(storedName, 60);
    expectSame("repetition", (await shop.takeSnapshot())[item.uuid]?.[storedName], 60, () => "the counter");
  }
};

/** Decrements the counters of the oldest item, as a till would. The returned function adds the amounts again. */
const sell = async (shop: Shop): Promise<() => Promise<void>> => {
  const [item] = await shop.list("item");
  const counters = shop.attributes.filter(
    ({ merge, storedName }) => merge === "counter" && item?.attributes[storedName],
  );
  const add = async (increment: number): Promise<void> => {
    for (const { storedName } of counters)
      await shop.replica.modify(item?.uuid as Uuid, { [storedName]: { increment } });
  };
  await add(-3);
  return () => add(3);
};
