import { hexToBytes } from "@noble/hashes/utils.js";
import { cleanUp } from "../clean-up.js";
import { message, TYPE } from "../message.js";
import type { MetConsumer } from "../met-consumer.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import { violation } from "../violation.js";

const consuming = requirementsOf("consumer", "7.4 The consumer's part");

/** A peer may repeat its pull first, for example because another pull has advanced its vector in the meantime. */
const ATTEMPTS_MAX = 3;

/** These requirements run last, because a peer may request nothing but a refresh afterwards. */
export const lagRequirements: readonly Requirement[] = [
  consuming(
    "consumer.refresh-required",
    "sends Refresh after RefreshRequired, or after Unwilling (critical)",
    async (trial) => {
      const { consumer, runner } = trial;
      await consumer.answerNothing(await consumer.incrementalRequest());
      trial.cleanedUp = await cleanUp(trial);
      const lags = [[hexToBytes(runner.uuid()), 0, runner.nextMicros()]];
      await expectRefresh(consumer, message(TYPE.refreshRequired, lags), "RefreshRequired");
      await expectRefresh(consumer, message(TYPE.unwilling, lags, "critical"), "Unwilling (critical)");
    },
  ),
];

const expectRefresh = async (consumer: MetConsumer, reply: Uint8Array, what: string): Promise<void> => {
  try {
    for (let attempt = 0; (await consumer.request()).kind !== "refresh"; attempt += 1) {
      if (attempt === ATTEMPTS_MAX)
        violation(`after ${what}, the peer sent Incremental ${attempt} times instead of Refresh`);
      await consumer.say(reply);
    }
  } finally {
    // The refresh is never answered, because the stream would replace the peer's data.
    await consumer.drop();
  }
};
