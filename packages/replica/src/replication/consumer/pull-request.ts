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
import type { NewsDemand } from "../../runtime/news-demand.js";
import type { Session } from "../session/session.js";

export interface BegunStream extends Begin {
  readonly ruv: PartedRuv;
  /** The version vector rows that are new in this stream, and still have to be validated. */
  readonly news: readonly WireRuvRow[];
}

/** Describes a request to which the supplier replies only once it has changes. */
export interface Wait {
  /** Called when the supplier replies. */
  readonly onReply: () => void;
  /** Set on a site, which wants to hear about changes outside its areas only while this demand is raised. */
  readonly demand?: NewsDemand | undefined;
}

/** The number of version vector rows that fit into one request frame. */
const ROWS_EACH_MAX = 1_000;

/**
 * Requests the changes that `ruv` does not cover, and returns the start of the reply.
 *
 * @param wait if given, the supplier waits until it has changes.
 * @throws ProtocolError
 */
export const askIncremental = async (
  { conversation, supplier, remembered }: Session,
  request: Pick<Incremental, "domainUuid" | "cursor">,
  ruv: PartedRuv,
  wait?: Wait,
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
  const fields = { ...request, frozenDigest, rows: rows.slice(last) };
  const reply = await (wait ? askToFollow(conversation, fields, wait) : askNow(conversation, fields));
  if (reply?.type === "begin") return begunStream(reply);
  if (reply?.type !== "vector-rows") return reply;
  remembered.takeRows(reply, ruv, false);
  const begin = await conversation.receive();
  if (begin?.type !== "begin") throw unexpectedReply(begin?.type, "a pull");
  const { ruv: theirs, rows: news } = remembered.takeSupplier();
  return { ...begin, ruv: theirs, news };
};

type RequestFields = Omit<Incremental, "type">;

const askNow = async (conversation: Session["conversation"], fields: RequestFields): Promise<Reply | undefined> => {
  await conversation.send({ type: "incremental", ...fields });
  return conversation.receive({ idle: false });
};

const askToFollow = async (
  conversation: Session["conversation"],
  fields: RequestFields,
  { demand, onReply }: Wait,
): Promise<Reply | undefined> => {
  const isQuiet = demand !== undefined && !demand.take();
  await conversation.send({ type: "follow", ...fields, ...(isQuiet && { isQuiet }) });
  const reply = await (isQuiet ? receiveQuietly(conversation, demand) : conversation.receive({ idle: true }));
  if (reply) onReply();
  return reply;
};

/** Waits for the reply to a quiet `Follow`, and sends `Wake` if the demand for news is raised meanwhile. */
const receiveQuietly = async (
  conversation: Session["conversation"],
  demand: NewsDemand,
): Promise<Reply | undefined> => {
  const receiving = conversation.receive({ idle: true });
  let waking: Promise<void> | undefined;
  const wake = (): void => {
    // If the connection has failed, the pending `receive` reports that.
    waking ??= conversation.send({ type: "wake" }).catch(() => undefined);
  };
  const stopListening = demand.raised.listen(wake);
  if (demand.isRaised) wake();
  try {
    return await receiving;
  } finally {
    stopListening();
    await waking;
  }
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
