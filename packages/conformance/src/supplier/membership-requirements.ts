import { hexToBytes } from "@noble/hashes/utils.js";
import { decoded, elementsOf, encoded, framed, type Item } from "../message-pack.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import { type Trial, withConnection } from "../trial.js";
import { must, NotTested } from "../violation.js";
import { type Connection, HandshakeRefused } from "../wire.js";

const membership = requirementsOf("supplier", "17. Membership");

const PROTOCOL = "concordat-membership/3";

/** A key and its signed profile, from `packages/protocol/vectors/membership.json`. */
const KEY = hexToBytes("8139770ea87d175f56a35466c34c7ecccb8d8a91b4ee37a25df60f5b8fc9b394");
const PROFILE = hexToBytes(
  "9295a770726f66696c65c4208139770ea87d175f56a35466c34c7ecccb8d8a91b4ee37a25df60f5b8fc9b394cf000001a3185c5000b57265706c3a2f2f622e6578616d706c653a3834343491c4050909090909c440a7461b7a792897dfb14fcea8412d5bf53c946680eaa21f33f50d41f0efb6e3ceccdd3e02a7d67ff4529c3017362bc51615620fe94645ea0db58443c359bc020c",
);

/** Requirements for how a peer that supports membership replies to unknown nodes. */
export const membershipRequirements: readonly Requirement[] = [
  membership("membership.token", "rejects a token that it did not create with `token_refused`", async (trial) => {
    const { runner } = trial;
    const proof = [runner.randomBytes(8), runner.randomBytes(32), KEY, PROFILE, Math.floor(runner.now() / 1_000)];
    const [kind, code] = await answerTo(trial, ["join", ...proof]);
    must(
      kind === "refused" && code === "token_refused",
      `the peer answered an invalid token with ${kind} ${code ?? ""}`,
    );
  }),
  membership(
    "membership.stranger",
    "replies with only `stranger` to a node that no member has admitted",
    async (trial) => {
      const [kind] = await answerTo(trial, ["meet", KEY, [PROFILE], new Uint8Array(0)]);
      must(kind === "stranger", `the peer answered an unknown node with ${kind}`);
    },
  ),
  membership(
    "membership.rename",
    "does not change its origin at the request of a node that no member has admitted",
    async (trial) => {
      const request = ["rename", KEY, [PROFILE], "repl://b.example:8444"];
      const [kind] = await answerTo(trial, request, "the peer does not support rename requests");
      must(
        kind === "stranger" || kind === "refused",
        `the peer answered an unknown node's rename request with ${kind}`,
      );
    },
  ),
  membership("membership.messages", "closes the connection when it receives an unknown message", (trial) =>
    meeting(trial, async (connection) => {
      await connection.write(framed(encoded(["hello"])));
      must(
        (await trial.runner.receive(connection, "a closed connection")) === undefined,
        "the peer replied to a message of an unknown type",
      );
    }),
  ),
];

/** Runs `use` with a connection on which the runner presents a certificate that the peer does not know. */
const meeting = async <T>(trial: Trial, use: (connection: Connection) => Promise<T>): Promise<T> => {
  const unknown = (cause?: unknown): NotTested =>
    new NotTested("the peer does not support the membership protocol", { cause });
  try {
    return await withConnection(trial, { as: "stranger", protocols: [PROTOCOL] }, (connection) => {
      // Some TLS libraries complete the handshake even if no application protocol was negotiated.
      if ("protocol" in connection && connection.protocol !== PROTOCOL) throw unknown();
      return use(connection);
    });
  } catch (error) {
    throw error instanceof HandshakeRefused ? unknown(error) : error;
  }
};

/** Sends a request and returns the strings in the reply. The peer must close the connection after replying. */
const answerTo = (trial: Trial, request: Item, silence?: string): Promise<readonly string[]> =>
  meeting(trial, async (connection) => {
    await connection.write(framed(encoded(request)));
    const payload = await trial.runner.receive(connection, "a membership reply");
    if (payload === undefined && silence !== undefined) throw new NotTested(silence);
    must(payload !== undefined, "the peer closed the connection without replying");
    const items = elementsOf(decoded(payload), 1, "the answer");
    must(
      (await trial.runner.receive(connection, "a closed connection")) === undefined,
      "the peer sent more data after its reply",
    );
    return items.filter((item) => typeof item === "string");
  });
