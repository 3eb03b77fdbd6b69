import { expect, it } from "vitest";
import { parseAnswer } from "./parse-answer.js";

it("parses escaped property names correctly, and accepts everything that JSON.parse accepts", () => {
  JSON.parse('{"one":1,"\\\\":1}');
  expect(parseAnswer('{"one":1,"\\"":1}')).toEqual({ one: 1, '"': 1 });
  expect(parseAnswer('{"path":"\\\\","large":1180591620717411303424}')).toEqual({
    path: "\\",
    large: 2 ** 70,
  });
  expect(parseAnswer("[1]")).toEqual([1]);
});
