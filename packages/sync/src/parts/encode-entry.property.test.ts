import { createHash } from "node:crypto";
import type { Entry } from "@concordat/replica";
import { type EntryKind, entryKindsOf } from "@concordat/replica/portable";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { encodeEntry } from "./encode-entry.js";

const kind = entryKindsOf({ page: { body: { type: "json" } } }, undefined).byName.get("page") as EntryKind;

/** Defines the order of the hashed text, on which the nodes of all versions must agree. */
const sortKeys = (_: string, value: unknown): unknown =>
  value instanceof Object && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
    : value;

const key = fc.constantFrom("b", "a", "10", "9", "é", "__proto__", "toJSON", "$bytes");
const { body } = fc.letrec((tie) => ({
  body: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom<unknown>("Grüße", 1.5, true, 2n ** 60n, Uint8Array.of(1)),
    fc.array(tie("body"), { maxLength: 3 }),
    fc.array(fc.tuple(key, tie("body")), { maxLength: 4 }).map(Object.fromEntries),
  ),
}));

test("an entry's version is the hash of its area and its JSON with sorted keys", async () => {
  const createdAt = { ts: 1, server: "server" };
  await fc.assert(
    fc.property(body, (value) => {
      const entry = { uuid: "uuid", createdAt, modifiedAt: createdAt, attributes: { body: value } };
      const { hash, json } = encodeEntry(entry as unknown as Entry, "north", kind, "area");
      const { version, ...content } = JSON.parse(Buffer.from(json, "latin1").toString());
      expect(hash).toBe(
        createHash("sha256")
          .update(JSON.stringify(["north", content], sortKeys))
          .digest("base64url"),
      );
      expect(hash.startsWith(version)).toBe(true);
    }),
  );
});
