import type { EntryJson, JsonObject } from "@concordat/http-api/json";
import { valueToJson } from "@concordat/json";
import type { Uuid, Value } from "@concordat/replica";
import { Difference } from "../../../../packages/concordat/test/same-call/difference.js";
import type { Attribute } from "../../../../packages/concordat/test/same-call/model/schema.js";
import { DaemonProblem } from "../../src/daemon/daemon-problem.js";
import type { DoneAct } from "../../src/model/data/done-acts.js";
import { withValue } from "../../src/model/data/entry-change.js";
import { type Field, fieldOf } from "../../src/model/data/field.js";
import { listFieldHints } from "../../src/model/data/field-hints.js";
import { copiedValues, formFields } from "../../src/model/data/form-fields.js";
import { collectBasis, readForm } from "../../src/model/data/read-form.js";
import type { Shop } from "./shop.js";

/** A form or a dialog that the operator has filled in. */
export interface Action {
  /** Presses the button. It can be pressed again after a failure. */
  readonly submit: () => Promise<DoneAct>;
  /** Whether the web UI has said that the action cannot be undone. */
  readonly isFinal?: boolean;
}

/** Submits an action. Returns `undefined` if the drawn values violate a constraint. */
export const attempt = ({ submit }: Action): Promise<DoneAct | undefined> =>
  submit().catch((error: unknown) => {
    if (error instanceof DaemonProblem && /must be unique|is required|fixed/.test(error.message)) return undefined;
    throw error;
  });

/** Types a drawn value into a field, or removes the field's value. */
export const retype = (shop: Shop, field: Field, attribute: Attribute): Field => {
  if (shop.dice.chance(0.2)) return { ...field, text: "", isUnset: true };
  const value = valueToJson(shop.drawInput(attribute) as Value);
  const { type, text } = fieldOf(field.name, value, shop.schema.kinds?.item?.[field.name]);
  shop.world.trace(() => `type ${text} into ${field.name}`);
  return { ...field, type, text };
};

export const readFields = (fields: readonly Field[], isNew = false): JsonObject => {
  const read = readForm(fields, { isNew, areaAttribute: "area" });
  if (read.kind === "read") return read.attributes;
  throw new Difference("form", `the form rejects its own text: ${[...read.problems].join("; ")}`);
};

const warnsOfNoUndo = (shop: Shop, { storedName }: Attribute): boolean =>
  /cannot be undone/.test(listFieldHints({ type: "text" }, shop.schema.kinds?.item?.[storedName]).join());

export const editForm = (shop: Shop, entry: EntryJson, edited: readonly Attribute[]): Action => {
  shop.world.trace(() => `edit ${edited.map(({ name }) => name)} of ${JSON.stringify(entry)}`);
  const fields = retypeAll(shop, formFields(shop.schema, entry.attributes), edited);
  return {
    submit: () => shop.writer.change(entry, readFields(fields), collectBasis(fields)),
    isFinal: edited.some((one) => warnsOfNoUndo(shop, one)),
  };
};

/** Fills in the form for a new entry, which starts with `values`. */
export const createForm = (shop: Shop, values: JsonObject, edited: readonly Attribute[]): Action => {
  shop.world.trace(() => `create from ${JSON.stringify(values)}`);
  const [fields, uuid] = [retypeAll(shop, formFields(shop.schema, values), edited), crypto.randomUUID()];
  return { submit: () => shop.writer.create(readFields(fields, true), uuid, collectBasis(fields)) };
};

const retypeAll = (shop: Shop, fields: readonly Field[], edited: readonly Attribute[]): readonly Field[] =>
  fields.map((field) => {
    const attribute = edited.find(({ storedName }) => storedName === field.name);
    return attribute ? retype(shop, field, attribute) : field;
  });

export const isUnique = ({ rules }: Attribute): boolean => Boolean(rules.unique ?? rules.uniqueWith);

export const duplicate = (shop: Shop, original: EntryJson): Action =>
  createForm(shop, copiedValues(shop.schema, original.attributes), shop.attributes.filter(isUnique));

const editInBulk = async (shop: Shop): Promise<Action> => {
  const attribute = shop.dice.pick(shop.attributes);
  const name = attribute.storedName;
  const value = readFields([retype(shop, fieldOf(name, undefined, undefined), attribute)])[name];
  const changes = (await shop.list("item")).map((one) => [one, withValue(one.attributes, name, value)] as const);
  return { submit: () => shop.writer.changeAll(changes), isFinal: warnsOfNoUndo(shop, attribute) };
};

/** Deletes an item and some other entries. A line is listed before its item, or not at all. */
const deleteSome = async (shop: Shop, item: EntryJson): Promise<Action> => {
  const all = [...(await shop.list("line")), ...(await shop.list("item")), ...(await shop.list("group"))];
  const entries = all.filter(({ uuid }) => uuid === item.uuid || shop.dice.chance(0.15));
  return { submit: () => shop.writer.delete(entries) };
};

/** Lets the application delete an item, and chooses that item under "Deleted entries". */
export const restore = async (shop: Shop, item: EntryJson): Promise<Action> => {
  await shop.replica.delete(item.uuid as Uuid);
  const deleted = (await shop.api.deleted({ limit: 50 })).entries.find(({ uuid }) => uuid === item.uuid);
  if (deleted === undefined) throw new Difference("restore", `the deleted entry ${item.uuid} is not listed`);
  return { submit: () => shop.writer.restore(deleted) };
};

/** Draws an action of the operator. Nothing is written until it is submitted. */
export const drawAction = async (shop: Shop): Promise<Action> => {
  const { attributes, dice } = shop;
  const edit = (_: Shop, item: EntryJson) =>
    editForm(
      shop,
      item,
      attributes.filter(() => dice.chance(0.3)),
    );
  const prepare = dice.pick([edit, edit, editInBulk, duplicate, deleteSome]);
  shop.world.trace(() => prepare.name);
  return prepare(shop, await shop.pickItem());
};
