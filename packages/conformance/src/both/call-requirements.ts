import { type Requirement, requirementsOf } from "../requirement.js";
import { type Trial, withAsking, withConnection } from "../trial.js";
import { must, NotTested, violation } from "../violation.js";
import { Silence, type Wire } from "../wire.js";

const supplier = requirementsOf("supplier", "13.14 Outbound-only nodes");
const consumer = requirementsOf("consumer", "13.14 Outbound-only nodes");

/** How long to wait to see whether a supplier sends its `Hello` unprompted. */
const SILENT_MS = 1_000;

/**
 * Requirements for `concordat-supply/1` connections, which an outbound-only node opens so that its partner can pull.
 */
export const callRequirements: readonly Requirement[] = [
  supplier(
    "call.waits",
    "as an outbound-only node, opens a `concordat-supply/1` connection and waits for the consumer to send first",
    async (trial) => {
      needCaller(trial, "peer");
      const said = await withConnection(trial, {}, (connection) => connection.receive(SILENT_MS)).catch((error) => {
        if (error instanceof Silence) return "nothing";
        throw error;
      });
      must(
        said === "nothing",
        said ? "the peer sent data before the consumer did" : "the peer closed the connection before it was used",
      );
    },
  ),
  supplier(
    "call.again",
    "as an outbound-only node, opens another connection once the consumer uses the first",
    async (trial) => {
      needCaller(trial, "peer");
      await withAsking(trial, async () => {
        const second = await trial
          .ask()
          .catch((error: Error) => violation(`while the first connection was in use: ${error.message}`));
        await second.connection.end();
      });
    },
  ),
  consumer(
    "call.pulls",
    "pulls over a `concordat-supply/1` connection from an outbound-only node, if it supports that protocol",
    async (trial) => {
      needCaller(trial, "runner");
      await trial.consumer.answerNothing(await trial.consumer.request());
    },
  ),
];

const needCaller = ({ runner }: Trial, caller: NonNullable<Wire["caller"]>): void => {
  if (runner.wire.caller !== caller) throw new NotTested(`the ${caller} is not an outbound-only node`);
};
