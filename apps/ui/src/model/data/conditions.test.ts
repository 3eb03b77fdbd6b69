import { parseFilter } from "@concordat/http-api/filter";
import { describe, expect, it } from "vitest";
import { conditionFor, conditionsOf, conditionWords, isFilter, joined, ofKind, suggestFilter } from "./conditions.js";

const texts = (filter: string | undefined): readonly string[] => conditionsOf(filter).map(({ text }) => text);

describe("search box input", () => {
  it.each([
    ["price gt 4,9", "price gt 4.9"],
    ["price >= -4,95", "price ge -4.95"],
    ["Name EQ green tea", 'name eq "green tea"'],
    ["Pont le Duc", undefined],
  ])("suggests for %j the filter %j", (typed, filter) => {
    expect(suggestFilter(typed, ["price", "name"])).toBe(filter);
  });

  it("treats input as a filter only if it parses and uses known attributes", () => {
    const attributes = ["number", "first name", "Noisy"];
    for (const filter of ["number lt 20", '"first name" eq "Ada" or number pr', 'Noisy.le eq "x"'])
      expect([filter, isFilter(filter, attributes)]).toEqual([filter, true]);
    for (const words of ["Matcha whisk (chasen)", "Müller & Co", "Noisy le Grand", "10207", "Paris ne 3", ""])
      expect([words, isFilter(words, attributes)]).toEqual([words, false]);
  });
});

describe("filter conditions", () => {
  it("splits a joined filter back into equivalent conditions", () => {
    const parts = ["a eq 1 or b pr", 'not (c co "x and y") and d.e gt 12345678901234567890', '"f g" ne null'];
    const filter = joined(...parts);
    expect(texts(filter)).toEqual([
      "(a eq 1 or b pr)",
      'not (c co "x and y")',
      "d.e gt 12345678901234567890",
      '"f g" ne null',
    ]);
    expect(joined(...texts(filter))).toBe(filter);
    expect(parseFilter(joined("a pr", "b pr or c pr") ?? "")).toEqual(parseFilter("a pr and (b pr or c pr)"));
    expect([joined(), joined(undefined, "a pr"), texts(undefined), texts("a eq")]).toEqual([
      undefined,
      "a pr",
      [],
      ["a eq"],
    ]);
  });

  it("adds a condition for the kind to a filter", () => {
    expect(ofKind("order", 'a eq 1 or b eq "x"')).toBe('(a eq 1 or b eq "x") and kind eq "order"');
    expect([ofKind("order", undefined), ofKind(undefined, "a pr")]).toEqual(['kind eq "order"', "a pr"]);
  });

  it("builds conditions from values and describes them in plain English", () => {
    const words = (name: string, value: Parameters<typeof conditionFor>[1]): string =>
      conditionWords(conditionsOf(conditionFor(name, value))[0] as never, (uuid) => (uuid === "u" ? "Ada" : undefined));
    expect([words("state", "paid"), words("customer", "u"), words("n", { $integer: "9007199254740993" })]).toEqual([
      "state is paid",
      "customer is Ada",
      "n is 9007199254740993",
    ]);
    expect([conditionFor("tags", ["new"]), conditionFor("tags", ["a", "b"]), conditionFor("m", { a: 1 })]).toEqual([
      'tags eq "new"',
      undefined,
      undefined,
    ]);
  });
});
