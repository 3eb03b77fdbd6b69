import type { PartedRuv } from "@concordat/crdt";
import {
  type Begin,
  type Cursor,
  hasFeature,
  type Incremental,
  type Reply,
  ruvOfRows,
  type Unwilling,
  unexpectedReply,
  VECTOR_PARTS_FEATURE,
  type WireRuvRow,
} from "@concordat/protocol";
import type { Session } from "../session/session.js";

export interface BegunStream extends Begin {
  readonly ruv: PartedRuv;
  /** The version vector rows that are new in this stream, and still have to be validated. */
  readonly news: readonly WireRuvRow[];
}

/** The number of version vector rows that fit into one request frame. */
const ROWS_EACH_MAX = 1_000;

/**
 * Requests the changes that `ruv` does not cover, and returns the start of the reply.
 *
 * @param onReply if given, the supplier waits until it has changes, and this function is called when it replies.
 * @throws ProtocolError
 */
export const askIncremental = async (
  { conversation, supplier, remembered }: Session,
  request: Pick<Incremental, "domainUuid" | "cursor">,
  ruv: PartedRuv,
  onReply?: () => void,
): Promise<Exclude<Reply, Begin> | BegunStream | undefined> => {
  if (hasFeature(supplier, VECTOR_PARTS_FEATURE) && remembered.isDueByParts(ruv)) {
    await conversation.send(remembered.partsOf(ruv));
    const answer = await conversation.receive();
    if (answer?.type !== "vector-rows") throw unexpectedReply(answer?.type, "a pull");
    remembered.takeRows(answer, ruv, true);
  }
  const { rows, frozenDigest } = remembered.requestFor(ruv);
  const last = Math.max(0, rows.length - ROWS_EACH_MAX);
  for (let start = 0; start < last; start += ROWS_EACH_MAX)
    await conversation.send({ type: "moved-rows", rows: rows.slice(start, Math.min(last, start + ROWS_EACH_MAX)) });
  const type = onReply ? "follow" : "incremental";
  await conversation.send({ type, ...request, frozenDigest, rows: rows.slice(last) });
  const reply = await conversation.receive({ idle: type === "follow" });
  if (reply) onReply?.();
  if (reply?.type === "begin") return begunStream(reply);
  if (reply?.type !== "vector-rows") return reply;
  remembered.takeRows(reply, ruv, false);
  const begin = await conversation.receive();
  if (begin?.type !== "begin") throw unexpectedReply(begin?.type, "a pull");
  const { ruv: theirs, rows: news } = remembered.takeSupplier();
  return { ...begin, ruv: theirs, news };
};

/**
 * Requests a full copy, or the rest of one after `cursor`, and returns the start of the reply.
 *
 * @throws ProtocolError
 */
export const askCopy = async ({ conversation }: Session, cursor?: Cursor): Promise<BegunStream | Unwilling> => {
  await conversation.send({ type: "refresh", cursor });
  const reply = await conversation.receive();
  if (reply?.type === "unwilling") return reply;
  if (reply?.type === "begin") return begunStream(reply);
  throw unexpectedReply(reply?.type, "a refresh");
};

/** Wraps a `Begin` message whose rows are the supplier's complete version vector. */
const begunStream = (begin: Begin): BegunStream => ({ ...begin, ruv: ruvOfRows(begin.rows), news: begin.rows });
