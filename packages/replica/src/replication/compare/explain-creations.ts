import { type EntryState, lastingState, type Ruv, ServerTable, sameBytes, type Uuid } from "@concordat/crdt";
import { decodeEntry, ruvOfRows, unexpectedReply } from "@concordat/protocol";
import type { Explanation } from "../../api/comparison.js";
import { withStatedSnapshot } from "../../database/stated-snapshot.js";
import { creationsOf } from "../../database/stored-state.js";
import type { Session, SessionContext } from "../session/session.js";
import { digestEntryOf, entryDigest } from "./entry-digest.js";
import { isBeyond } from "./explain-difference.js";

type FetchContext = Pick<SessionContext, "database" | "entryLimits"> & Pick<Session, "conversation">;

/** The creations of one UUID on one side, with that side's version vector from the same snapshot. */
interface Creations {
  readonly states: readonly EntryState[];
  readonly ruv: Ruv;
}

/**
 * Looks for a harmless cause of a difference that the digests cannot explain, by fetching the partner's entry.
 *
 * If a UUID was created twice, the row that stores a creation depends on which other creations a node has. A purge can
 * also leave data without any effect on only some nodes. This function therefore compares the creations themselves.
 */
export const explainByCreations = async (
  context: FetchContext,
  uuid: Uuid,
  stored: EntryState | undefined,
): Promise<Explanation | undefined> => {
  const root = stored?.conflictOf ?? uuid;
  const there = await fetchCreations(context, root);
  // A fetch returns nothing for a derived UUID, because only the stored entry names its real UUID.
  if (there === undefined || (stored === undefined && there.states.length === 0)) return undefined;
  const database = context.database();
  const here = await withStatedSnapshot(database, async ({ ruv, snapshot }) => ({
    states: await creationsOf(database, snapshot, root),
    ruv,
  }));
  if (hasNews(there, here)) return "not-pulled-here";
  if (hasNews(here, there)) return "not-pulled-there";
  const [ours, theirs] = [lastingDigests(here), lastingDigests(there)];
  const isSame = ours.length === theirs.length && ours.every((one) => theirs.some((other) => sameBytes(one, other)));
  return isSame ? "purged" : undefined;
};

const hasNews = ({ states }: Creations, { ruv }: Creations): boolean =>
  states.some((state) => isBeyond(digestEntryOf(state), ruv));

const lastingDigests = ({ states }: Creations): Uint8Array[] =>
  states.flatMap((state) => lastingState(state) ?? []).map(entryDigest);

/** Returns `undefined` if the partner does not send the entry, for example because it is too large. */
const fetchCreations = async (
  { conversation, entryLimits }: FetchContext,
  uuid: Uuid,
): Promise<Creations | undefined> => {
  await conversation.send({ type: "fetch", ranges: [{ first: uuid, last: uuid }] });
  const reply = await conversation.receive();
  if (reply?.type === "unwilling") return undefined;
  if (reply?.type !== "fetched") throw unexpectedReply(reply?.type, "a digest request");
  if (reply.unanswered.length > 0) return undefined;
  const servers = new ServerTable(reply.servers);
  // The entries are only compared, so their timestamps may be in the future.
  const limits = { ...entryLimits(), changeMicrosMax: Number.MAX_SAFE_INTEGER };
  return { states: reply.entries.map((record) => decodeEntry(record, servers, limits)), ruv: ruvOfRows(reply.rows) };
};
