import { expect, it } from "vitest";
import { changedWords, joinName, settingsOf, splitName } from "./schema-form.js";

it("sends only the settings that changed, and keeps settings that the form does not support", () => {
  const before = settingsOf(["required", "type=number", "future=a=b"]);
  const after = { ...before, required: "", unique: "true", indexWith: "shop , day" };
  expect(changedWords(before, after)).toEqual(["required=false", "unique", "indexWith=shop,day"]);
});

it("distinguishes a default of false from no default, and quotes a string default", () => {
  expect(changedWords({}, { default: "false" })).toEqual(["default=false"]);
  expect(changedWords({ default: "false" }, { default: "" })).toEqual(["no-default"]);
  expect(changedWords({ type: "string" }, { type: "string", default: "5" })).toEqual(['default="5"']);
});

it("turns an attribute's history off and back on", () => {
  expect(changedWords({}, { history: "false" })).toEqual(["history=false"]);
  expect(changedWords({ history: "false" }, { history: "" })).toEqual(["history=true"]);
});

it.each(["price", "product.price", "product.size.eu", ".size.eu"])(
  "splits the name %s into a kind and an attribute, and joins them again",
  (name) => {
    expect(joinName(splitName(name))).toBe(name);
  },
);
