import { expect, it } from "vitest";
import { toStorageError } from "./medium-error.js";

it("reports system errors as disk problems, and programming errors as bugs", () => {
  const ofDisk = Object.assign(new Error("input/output error"), { code: "EIO" });
  expect(toStorageError(ofDisk, "cannot commit").message).toContain("Check the disk");
  const mistake = new TypeError("crc32 is not a function");
  expect(toStorageError(mistake, "cannot commit")).toMatchObject({
    code: "store_io",
    message: expect.stringMatching(/is not a function\. This is a software bug, not a disk problem/),
  });
});
