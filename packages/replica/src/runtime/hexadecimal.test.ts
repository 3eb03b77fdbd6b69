import { expect, it } from "vitest";
import { hexadecimal, hexadecimalBytes } from "./hexadecimal.js";

it("hex encoding uses two digits per byte, and round-trips", () => {
  const bytes = Uint8Array.from({ length: 256 }, (_, byte) => byte);
  const text = hexadecimal(bytes);
  expect(text).toBe(Buffer.from(bytes).toString("hex"));
  expect(hexadecimalBytes(text)).toEqual(bytes);
});
