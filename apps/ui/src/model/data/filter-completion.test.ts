import { parseFilter } from "@concordat/http-api/filter";
import { describe, expect, it } from "vitest";
import { completionsOf } from "./filter-completion.js";

const words = {
  attributes: ["title", "price", "first name", "not"],
  valuesOf: (name: string) => (name === "title" ? ["Tea", 'a "quoted" one', "Tea"] : [5, null]),
  referredBy: (name: string) =>
    name === "first name" ? { attributes: ["town"], valuesOf: () => ["Bern"] } : undefined,
};

const offered = (text: string): readonly string[] => completionsOf(text, words).options.map((option) => option.text);

describe("filter autocompletion", () => {
  it.each([
    ["", ["title", "price", '"first name"', "not", "@createdAt", "@modifiedAt", "@uuid"]],
    ["@m", ["@modifiedAt"]],
    ["@createdAt ", ["eq", "ne", "gt", "ge", "lt", "le"]],
    ['"first name" ', expect.arrayContaining(["eq", "["])],
    ['"first name"[t', ["town"]],
    ['"first name" [ town eq ', ['"Bern"']],
    ['"first name"[town eq "Bern" ', ["and", "or", "]"]],
    ['"first name"[town pr] and t', ["title"]],
    ["ti", ["title"]],
    ["fir", ['"first name"']],
    ["title s", ["sw"]],
    ["title eq ", ['"Tea"', '"a \\"quoted\\" one"']],
    ['title eq "t', ['"Tea"']],
    ["price gt ", ["5"]],
    ['title eq "Tea" ', ["and", "or"]],
    ["title pr and (not (price ge 5) o", ["or"]],
    ['title eq "Tea" and p', ["price"]],
  ])('suggests completions for "%s"', (text, options) => expect(offered(text)).toEqual(options));

  it("produces a valid filter when the first suggestion is always accepted", () => {
    let text = "";
    for (let step = 0; step < 7; step += 1) {
      const { from, options } = completionsOf(text, words);
      text = `${text.slice(0, from)}${options[0]?.text} `;
    }
    expect(parseFilter(text)).toMatchObject({ kind: "and" });
  });
});
