import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { codeOf, describeFailure } from "./describe-failure.js";

test("a system error from another realm keeps its code and its description", () => {
  const fields = { code: "ENOENT", errno: -2, syscall: "open", path: "/a" };
  const foreign = Object.assign(runInNewContext("new Error('ENOENT')") as Error, fields);
  expect(codeOf(foreign)).toBe("ENOENT");
  expect(describeFailure(foreign)).toEqual(describeFailure(Object.assign(new Error("ENOENT"), fields)));
  expect(codeOf(fields)).toBeUndefined();
});
