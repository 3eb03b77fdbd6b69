import { Problem } from "@concordat/json";
import { describe, expect, it } from "vitest";
import { failedCondition, parseEntityTags, preconditionOf } from "./entity-tag.js";

describe("entity tags", () => {
  it("parses a comma-separated list of entity tags", () => {
    expect(parseEntityTags(' "a" , ,W/"b","c",', "If-Match")).toEqual(["a", "b", "c"]);
    expect(parseEntityTags("*", "If-Match")).toBe("any");
  });

  it.each(["", " ", ",", "a", '"a', '"a" "b"', '"a", x', "**", '"a", *'])(
    "rejects the malformed entity tag list %s",
    (text) => {
      expect(() => parseEntityTags(text, "If-Match")).toThrow(Problem);
    },
  );

  it.each([
    ['"v"', undefined, "v", undefined],
    ['"x", "v"', undefined, "v", undefined],
    ['"x"', undefined, "v", "If-Match"],
    ['W/"v"', undefined, "v", undefined],
    ['W/"x"', undefined, "v", "If-Match"],
    ['"v-gzip"', undefined, "v", undefined],
    ['W/"v-br"', undefined, "v", undefined],
    ["*", undefined, "v", undefined],
    ["*", undefined, undefined, "If-Match"],
    [undefined, "*", "v", "If-None-Match"],
    [undefined, "*", undefined, undefined],
    [undefined, 'W/"v"', "v", "If-None-Match"],
    [undefined, '"x"', "v", undefined],
    ['"v"', '"v"', "v", "If-None-Match"],
  ])(
    "with If-Match %s and If-None-Match %s at version %s, the failing header is %s",
    (ifMatch, ifNoneMatch, version, failed) => {
      const precondition = preconditionOf(ifMatch, ifNoneMatch);
      expect(precondition && failedCondition(precondition, version)).toBe(failed);
    },
  );
});
