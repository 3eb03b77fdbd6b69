import type { SchemaJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { labelOf } from "./columns.js";
import { formFields, rebasedForm, startingValues, withDeclared } from "./form-fields.js";
import { readForm } from "./read-form.js";

const text = { merge: "register", type: "string" };
const product = {
  sku: text,
  name: text,
  state: { ...text, default: "draft" },
  stock: { merge: "counter", default: 0 },
  supplier: text,
};
const schema: SchemaJson = { attributes: { note: text }, kinds: { product, order: { number: text } } };
const namesOf = (fields: readonly { readonly name: string }[]) => fields.map(({ name }) => name).join(" ");

it("offers every declared attribute in the declared order, and does not write empty fields", () => {
  const attributes = { kind: "product", name: "", colour: "red" };
  const fields = formFields(schema, attributes);
  expect(namesOf(fields)).toBe("sku name state stock supplier colour note kind");
  expect(readForm(fields)).toEqual({ kind: "read", attributes });
});

it("starts a new entry with the defaults of its kind", () => {
  expect(startingValues(schema, "product")).toEqual({ kind: "product", state: "draft" });
  expect(startingValues(schema, undefined)).toEqual({});
});

it("adds an attribute that is declared while the form is open", () => {
  const fields = formFields({ attributes: {} }, { kind: "order", total: 5 });
  expect(namesOf(withDeclared(fields, schema))).toBe("total number note kind");
});

it("keeps the user's input and updates the other fields after a concurrent change", () => {
  const base = { kind: "product", name: "Tea", stock: 5 };
  const typed: Readonly<Record<string, string>> = { name: "Green tea", stock: "7" };
  const fields = formFields(schema, base).map((field) => ({ ...field, text: typed[field.name] ?? field.text }));
  const form = rebasedForm(schema, { base, fields }, { ...base, name: "Chai", stock: 4, supplier: "Ada" }, () => false);
  expect(form.base).toMatchObject({ name: "Chai", stock: 5 });
  expect(readForm(form.fields)).toMatchObject({
    attributes: { name: "Green tea", stock: 7, supplier: "Ada" },
  });
  expect(rebasedForm(schema, { base, fields }, { ...base, stock: 4 }, () => true).base).toMatchObject({ stock: 4 });
});

it("labels an entry according to its kind's schema, even if its name is hidden", () => {
  expect(labelOf({ uuid: "u", attributes: { kind: "product", colour: "red", sku: "T-1" } }, schema)).toBe("T-1");
  expect(labelOf({ uuid: "u", attributes: { colour: "red" }, hiddenValues: { name: "Tea" } })).toBe("Tea");
});
