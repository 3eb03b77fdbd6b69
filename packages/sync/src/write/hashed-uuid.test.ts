import { deriveEntryUuid } from "@concordat/client/protocol";
import { expect, test } from "vitest";
import { entryUuidOf } from "./hashed-uuid.js";

test("the route derives the same UUIDs as the client", async () => {
  for (let salt = 0; salt < 200; salt += 1)
    expect(entryUuidOf("ann", `${salt}`)).toBe(await deriveEntryUuid("ann", `${salt}`));
});
