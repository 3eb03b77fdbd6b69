import compact from "@concordat/protocol/vectors/compact-counters.json" with { type: "json" };
import entries from "@concordat/protocol/vectors/entries.json" with { type: "json" };
import { hexToBytes } from "@noble/hashes/utils.js";
import { expect, test } from "vitest";
import { describeRecord } from "./described-record.js";
import { decoded } from "./message-pack.js";
import { Violation } from "./violation.js";

const servers = entries.servers.map((server) => server.replaceAll("-", ""));
const described = (hex: string) => describeRecord(decoded(hexToBytes(hex)), servers);

test.each(entries.vectors.filter(({ error }) => error === undefined))(
  "accepts the entry vector $name: $meaning",
  ({ hex, entry }) => {
    expect(described(hex)).toMatchObject({ uuid: entry?.uuid.replaceAll("-", "") });
  },
);

/** Skip the vectors with future timestamps, because only a receiver with a clock can reject them. */
const wrong = [...entries.vectors, ...compact.vectors].filter(({ error }) => error === "shape");
test.each(wrong)("rejects the entry vector $name: $meaning", ({ hex }) => {
  expect(() => described(hex)).toThrow(Violation);
});

test.each(compact.vectors.filter(({ valid }) => valid))("accepts the compact counter $name: $meaning", ({ hex }) => {
  expect(described(hex).attributes.a?.counter).toContainEqual(expect.objectContaining({ client: expect.anything() }));
});
