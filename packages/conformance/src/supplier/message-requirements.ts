import vectors from "@concordat/protocol/vectors/messages.json" with { type: "json" };
import { hexToBytes } from "@noble/hashes/utils.js";
import { expectType, helloMessage, MINOR, message, readReceived, TYPE } from "../message.js";
import { framed, type Item } from "../message-pack.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import { expectRefused, type Trial, withAsking, withConnection } from "../trial.js";
import { must, NotTested } from "../violation.js";

const encoding = requirementsOf("supplier", "3. MessagePack, restricted");
const messages = requirementsOf("supplier", "6. Messages");
const versions = requirementsOf("supplier", "12. Versions");
const session = requirementsOf("supplier", "7. A session");

/** Fields that a later protocol version may add. */
const LATER: readonly Item[] = ["later", new Map([["k", null]]), [null, 300]];

/** Defines a requirement that the peer rejects the named requests from the protocol's test vectors. */
const refusesVectors = (id: string, sentence: string, of: typeof messages, ...names: readonly string[]): Requirement =>
  of(id, sentence, async (trial) => {
    for (const name of names) await refusesVector(trial, name);
  });

const refusesVector = (trial: Trial, name: string): Promise<void> => {
  const vector = vectors.vectors.find((one) => one.name === name && one.direction === "request");
  if (vector?.error === undefined) throw new NotTested(`the test vector ${name} does not exist`);
  return expectRefused(
    trial,
    framed(hexToBytes(vector.hex)),
    `${name} (${vector.meaning || vector.error})`,
    vector.error,
  );
};

export const messageRequirements: readonly Requirement[] = [
  messages("hello.later-fields", "ignores unknown features, and elements that a later version adds to Hello", (trial) =>
    withAsking(
      trial,
      async (asking) =>
        void expectType(await asking.ask(message(TYPE.ping)), TYPE.pong, "a Ping after a Hello with extra fields"),
      { features: ["x-unknown"], more: [null, ...LATER] },
    ),
  ),
  versions("hello.minor", `announces minor version ${MINOR} or later`, (trial) =>
    withAsking(trial, async ({ hello }) =>
      must(hello.minor >= MINOR, `the peer announces minor version ${hello.minor}`),
    ),
  ),
  versions("hello.outdated", `rejects a partner with minor version ${MINOR - 1} with \`version\``, (trial) =>
    withAsking(trial, (asking) => asking.expectRefusal("a Hello with an earlier minor version", "version"), {
      minor: MINOR - 1,
    }),
  ),
  session("hello.once", "rejects a second Hello with `unexpected_message`", async (trial) => {
    const { runner } = trial;
    const again = helloMessage({ server: runner.server, domain: runner.uuid(), clockMicros: runner.now() });
    await expectRefused(trial, framed(again), "a second Hello", "unexpected_message");
  }),
  session("hello.due", "rejects any other message before the first Hello with `unexpected_message`", (trial) =>
    withConnection(trial, {}, async (connection) => {
      await connection.write(framed(message(TYPE.ping)));
      const hello = await trial.runner.receive(connection, "Hello");
      const reply =
        hello && (await trial.runner.receive(connection, "Error or a closed connection after a Ping before Hello"));
      if (reply) expectType(readReceived(reply), TYPE.error, "a ping before Hello");
    }),
  ),
  session("messages.ping", "answers every Ping with Pong", (trial) =>
    withAsking(trial, async (asking) => {
      for (let round = 0; round < 3; round += 1) {
        expectType(await asking.ask(message(TYPE.ping)), TYPE.pong, "a ping");
      }
    }),
  ),
  messages("messages.later-fields", "ignores elements that a later version adds to a message", (trial) =>
    withAsking(trial, async (asking) => {
      expectType(await asking.ask(message(TYPE.ping, ...LATER)), TYPE.pong, "a ping with more fields");
    }),
  ),
  refusesVectors(
    "messages.types",
    "rejects unknown message types and reply types with `unexpected_message`",
    messages,
    ...["unknown-type-6-to-15", "unknown-type-large", "wrong-direction"],
  ),
  refusesVectors(
    "messages.shapes",
    "rejects messages that have a missing or malformed field with `shape`",
    messages,
    ...[
      "not-an-array",
      "map",
      "ping-nil",
      "empty-array",
      "type-text",
      "type-negative",
      "incremental-cut",
      "field-missing",
    ],
    ...[
      "row-cut",
      "lineage-cut",
      "lineage-hash-7",
      "row-seen-nil",
      "frozen-digest-31",
      "cursor-cut",
      "cursor-commit-7",
    ],
    ...["cursor-false", "scan-beside-a-feed-number", "scan-without-its-uuid", "rows-server-twice"],
  ),
  refusesVectors(
    "encoding.extensions",
    "rejects extension types and the code 0xc1, even in elements that it ignores",
    encoding,
    ...["trailing-extension", "trailing-extension-8", "trailing-extension-16", "trailing-extension-32"],
    ...["trailing-timestamp", "trailing-unused-code"],
  ),
  refusesVectors(
    "encoding.keys",
    "rejects map keys that are not strings",
    encoding,
    ...["trailing-key-integer", "key-1-and-text-1"],
  ),
  refusesVectors(
    "encoding.shortest-form",
    "rejects numbers and lengths that are not in their shortest form",
    encoding,
    ...["long-type", "frozen-digest-long-form"],
  ),
  refusesVectors(
    "encoding.bounds",
    "immediately rejects counts and lengths that exceed the data, and nesting that exceeds the limit",
    encoding,
    ...["rows-bomb", "trailing-length-bomb", "trailing-map-bomb", "trailing-array-bomb", "trailing-cut"],
    ...["trailing-depth-bomb"],
  ),
];
