import { expect, it, onTestFinished } from "vitest";
import { optionValue } from "./for-shell.js";

it.each([
  ["linux", "\\N $1", '"\\\\N $1"'],
  ["win32", "\\N $1", "'\\N $1'"],
  ["win32", "name,price", "'name,price'"],
])("on %s, writes the option value %s as %s", (platform, value, written) => {
  const real = process.platform;
  Object.defineProperty(process, "platform", { value: platform });
  onTestFinished(() => void Object.defineProperty(process, "platform", { value: real }));
  expect(optionValue(value, JSON.stringify(value))).toBe(written);
});
