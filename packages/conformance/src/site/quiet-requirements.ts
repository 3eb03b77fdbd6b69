import type { Asking } from "../asking.js";
import { expectType, FEATURE, message, nameOfType, pullMessage, type ReceivedMessage, TYPE } from "../message.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import type { Stream } from "../stream.js";
import { type Trial, withAsking } from "../trial.js";
import { must, violation } from "../violation.js";
import { Silence } from "../wire.js";
import { PlayedSite } from "./played-site.js";

const ofQuietSites = requirementsOf("both", "13.9 Quiet sites");

/** If a full node has a reply ready, it sends the reply within this time. */
const SILENT_MS = 1_500;

/**
 * A full node may send a few replies before it goes quiet, such as a membership digest and a stream that covers the
 * site's earlier changes.
 */
const REPLIES_BEFORE_REST_MAX = 4;

/**
 * Requirements for how a full node treats an idle site. They need a site's key, and run only if selected explicitly.
 */
export const quietRequirements: readonly Requirement[] = [
  ofQuietSites(
    "site.quiet",
    "answers a quiet `Follow` when an entry in the site's areas changes, and not before",
    async (trial) => {
      const played = await PlayedSite.of(trial);
      const entry = played.created(played.ownArea);
      await asQuietSite(trial, async (asking) => {
        await rest(asking, await played.copy());
        await played.give([entry]);
        const { type } =
          (await asking.receive("a reply to Follow")) ?? violation("the peer closed an idle site's connection");
        must(type === TYPE.begin || type === TYPE.changed, `expected begin or changed, but got ${nameOfType(type)}`);
      });
      await played.give([played.deleted(entry)]);
    },
  ),
  ofQuietSites("site.wake", "sends no reply to `Wake`, whether or not a `Follow` is unanswered", async (trial) => {
    const played = await PlayedSite.of(trial);
    await asQuietSite(trial, async (asking) => {
      await asking.say(message(TYPE.wake));
      expectType(await asking.ask(message(TYPE.ping)), TYPE.pong, "a Ping after a Wake");
      await rest(asking, await played.copy());
      await asking.say(message(TYPE.wake));
      must((await replyOrSilence(asking)) === undefined, "the peer replied to Wake although nothing had changed");
    });
  }),
];

const asQuietSite = (trial: Trial, use: (asking: Asking) => Promise<void>): Promise<void> =>
  withAsking(trial, use, { features: [FEATURE.site] });

/** Sends quiet `Follow` requests, starting from the end of `copy`, until a request gets no reply. */
const rest = async (asking: Asking, copy: Stream): Promise<void> => {
  let { rows, end: cursor } = copy;
  for (let replies = 0; replies < REPLIES_BEFORE_REST_MAX; replies += 1) {
    await asking.say(pullMessage({ type: TYPE.follow, domain: copy.domain, rows, cursor, isQuiet: true }));
    const reply = await replyOrSilence(asking);
    if (reply === undefined) return;
    if (reply.type !== TYPE.pong) ({ rows, end: cursor } = await asking.rest(reply));
  }
  violation("the peer keeps answering a quiet Follow although nothing changes");
};

const replyOrSilence = async (asking: Asking): Promise<ReceivedMessage | undefined> => {
  try {
    return (await asking.listen(SILENT_MS)) ?? violation("the peer closed an idle site's connection");
  } catch (error) {
    if (error instanceof Silence) return undefined;
    throw error;
  }
};
