import type { Uuid } from "@concordat/replica";
import { expectSame } from "./difference.js";
import type { HasKinds } from "./interfaces/typed-calls.js";
import type { Answer, Query } from "./model/calls.js";
import { expectedAnswer } from "./model/expected-answer.js";
import type { Model } from "./model/model.js";
import { type Attribute, KIND_NAMES } from "./model/schema.js";
import { asSet, canonical, isPlainObject } from "./model/values.js";

/** Compares all items and lines of a database, a transaction or a client with the model. */
export const expectEntries = async (topic: string, { kinds }: HasKinds, model: Model): Promise<void> => {
  for (const kind of KIND_NAMES) {
    const { entries } = await kinds[kind].query();
    const uuids = entries.map(({ uuid }) => uuid);
    expectSame(`${topic}, entries`, uuids, model.uuidsOf(kind).sort(), () => `the UUIDs of each ${kind}`);
    for (const { attributes, unread = {}, uuid } of entries) {
      const expected = model.read(uuid);
      expectSame(`${topic}, stray values`, unread, {}, () => `the undeclared attributes of ${uuid}`);
      for (const attribute of Object.values(model.schema[kind])) {
        const { merge, name, typeName } = attribute;
        const [got, wanted] = [comparable(attribute, attributes[name]), comparable(attribute, expected[name])];
        expectSame(`${topic}, ${merge} of ${typeName}`, got, wanted, () => `"${name}" of ${uuid}`);
      }
    }
  }
};

/** A client reads the size of a file instead of its bytes, and the drawn files all differ in size. */
const comparable = ({ merge, typeName }: Attribute, value: unknown): unknown => {
  if (merge === "set" && Array.isArray(value)) return { length: value.length, elements: asSet(value) };
  if (typeName !== "file" || !isPlainObject(value)) return value;
  return { name: value.name, type: value.type, size: value.size ?? (value.bytes as Uint8Array).length };
};

/** Compares the results of a query with the model, in which the entries `matches` satisfy the query's conditions. */
export const expectAnswer = (topic: string, answer: Answer, model: Model, query: Query, matches: Uuid[]): void => {
  const expected = expectedAnswer(model, query, matches);
  for (const [name, result] of Object.entries(answer)) {
    // Without a sort key, the order depends on whether a range uses an `ordered` attribute.
    const isUnordered = Array.isArray(result) && query.order.orderBy === undefined;
    const got = isUnordered ? [...result].sort() : result;
    expectSame(`${topic}, ${name}`, got, expected[name as keyof Answer], () => canonical(query));
  }
};
