import { createHash } from "node:crypto";
import { describe, expect, onTestFinished, test } from "vitest";
import { bytesOf, hexOf, Reader, Refused } from "../src/message-pack.js";
import { readMessage, TYPE } from "../src/messages.js";
import { readRecord, writeRecord } from "../src/record.js";
import { vectorDigest } from "../src/replica.js";
import { beWrong } from "../src/wrong.js";
import { CHECKS, vectorFile as file, parseRows } from "./behaviour-vectors.js";
import { FAILS_VECTORS } from "./mistakes.js";

/* Checks the protocol's test vectors with a peer that shares no code with the rest of the project. */

const entries = file("entries");
const servers = entries.servers.map((server) => server.replaceAll("-", ""));

const codeOf = (run) => {
  try {
    run();
    return "accepted";
  } catch (error) {
    if (error instanceof Refused) return error.code;
    throw error;
  }
};

const READ = {
  value: (bytes) => {
    const reader = new Reader(bytes);
    const value = reader.value();
    if (!reader.isAtEnd) throw new Refused("shape", "bytes after the value");
    return value;
  },
  entry: (bytes) =>
    hexOf(writeRecord(readRecord(bytes, servers, entries.changeMicrosMax), (one) => servers.indexOf(one))),
  request: (bytes) => readMessage(bytes, [TYPE.hello, TYPE.ping, TYPE.incremental, TYPE.refresh, TYPE.subscribe]),
  reply: (bytes) => readMessage(bytes, [TYPE.hello, ...Object.values(TYPE).filter((type) => type >= TYPE.pong)]),
};

const expectOutcome = ({ hex, error, decodeOnly }, read, writesAgain) => {
  if (error) return expect(codeOf(() => read(bytesOf(hex)))).toBe(error);
  const outcome = read(bytesOf(hex));
  if (writesAgain && !decodeOnly) expect(outcome).toBe(hex);
  return undefined;
};

test.each(file("values").vectors)("value $name: $meaning", (vector) => expectOutcome(vector, READ.value, true));
test.each(entries.vectors)("entry $name: $meaning", (vector) => expectOutcome(vector, READ.entry, true));

/** Returns the vectors of a file, except those that need a feature. This peer announces no features. */
const coreVectors = (fileName) =>
  file(fileName).vectors.filter(({ name }) => !file("extensions")[fileName].includes(name));

test.each(coreVectors("messages"))("message $name: $meaning", (vector) =>
  expectOutcome(vector, READ[vector.direction], false),
);

describe("limits", () => {
  const bytesOfPiece = (piece) => {
    if (typeof piece === "string") return bytesOf(piece);
    const numbered = (_, index) => piece.of.replace("########", index.toString(16).padStart(8, "0"));
    if (piece.of.includes("########")) return bytesOf(Array.from({ length: piece.repeat }, numbered).join(""));
    return Buffer.alloc((piece.repeat * piece.of.length) / 2, piece.of, "hex");
  };
  const known = coreVectors("limits").filter(({ reads }) => reads !== "frame");
  test.each(known)("$name: $meaning", ({ pieces, reads, direction, error }) => {
    const bytes = Buffer.concat(pieces.map(bytesOfPiece));
    expect(codeOf(() => READ[direction ?? reads](bytes))).toBe(error ?? "accepted");
  });
});

describe.each(Object.entries(CHECKS))("%s", (name, check) => {
  test.each(file(name).vectors)("$name: $meaning", check);
});

describe("rows of clients", () => {
  const clients = file("compact-counters");
  test.each(clients.vectors)("entry $name: $meaning", (vector) => expectOutcome(vector, READ.entry, true));
  describe.each(["merges", "selections", "reads"])("%s", (name) => {
    test.each(clients[name])("$name: $meaning", CHECKS[name]);
  });
});

test.each(Object.entries(FAILS_VECTORS))("the simulated bug %s fails a vector in %s.json", async (wrong, name) => {
  beWrong(wrong);
  onTestFinished(() => beWrong(undefined));
  const checkAll = async () => {
    for (const vector of file(name).vectors) await CHECKS[name](vector);
  };
  await expect(checkAll()).rejects.toMatchObject({ name: "AssertionError" });
});

test.each(file("digests").vectors.filter(({ of }) => of === "vector"))("digest $name: $meaning", ({ rows, digest }) => {
  expect(vectorDigest(parseRows(rows))).toBe(digest);
});

test.each(file("digests").vectors.filter(({ of }) => of === "stream"))(
  "digest $name: $meaning",
  ({ records, digest }) => {
    expect(
      createHash("sha256")
        .update(bytesOf(records.join("")))
        .digest("hex"),
    ).toBe(digest);
  },
);
