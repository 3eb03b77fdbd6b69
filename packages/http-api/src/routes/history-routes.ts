import { isoMicros, Problem } from "@concordat/json";
import { type HistoryEvent, type HistoryFilter, ReplicaError } from "@concordat/replica";
import type { Hono } from "hono";
import { deletedEntryToJson, pastEntryToJson, transactionToJson } from "../history/history-json.js";
import { EVENT_STREAM_HEADERS, eventStream } from "../request/event-stream.js";
import { HTTP_LIMITS } from "../request/http-limits.js";
import { invalidParameter, limitOf, queryOf } from "../request/query-parameters.js";
import { timeParameter } from "../request/time-parameter.js";
import { uuidParameter } from "../request/uuid-parameter.js";
import type { ApiContext } from "./api-context.js";

const PATH = "/v1/history";
const ENTRIES_FROM_MAX = 1_000_000_000;
const FILTER = ["transactions", "by", "site", "since", "until"] as const;

/**
 * Registers the routes that read the history: the transaction list, the transaction feed, past versions of entries, and
 * deleted entries.
 */
export const registerHistoryRoutes = (app: Hono, { replica, heartbeatIntervalMs, stopping }: ApiContext): void => {
  app.get(PATH, async (context) => {
    const query = queryOf(context, ...FILTER, "entry", "order", "entries", "entriesFrom", "limit", "cursor");
    const { entry, entriesMax } = entryOptionsOf(query);
    // Limit the page size, so that the changes listed for all of the page's transactions fit into memory.
    const fitting = Math.floor(HTTP_LIMITS.pageChangesMax / (entry === undefined ? Math.max(1, entriesMax) : 1));
    const { transactions, next, similarActors } = await replica
      .history({
        ...historyFilterOf(query),
        entry,
        entriesMax,
        entriesFrom: query.entriesFrom === undefined ? 0 : countOf("entriesFrom", query.entriesFrom, ENTRIES_FROM_MAX),
        bytesMax: HTTP_LIMITS.pageValueBytesMax,
        oldestFirst: isOldestFirst(query.order),
        limit: Math.min(fitting, limitOf(query.limit, HTTP_LIMITS.pageTransactionsMax)),
        after: query.cursor,
      })
      .catch(rejectAs("invalid_parameter"));
    return Response.json({ transactions: transactions.map(transactionToJson), next, similarActors });
  });

  app.get(`${PATH}/deleted`, async (context) => {
    const query = queryOf(context, ...FILTER, "kind", "limit", "cursor");
    const { entries, next } = await replica
      .deletedEntries({
        ...historyFilterOf(query),
        kind: query.kind,
        bytesMax: HTTP_LIMITS.pageValueBytesMax,
        limit: limitOf(query.limit, HTTP_LIMITS.pageTransactionsMax),
        after: query.cursor,
      })
      .catch(rejectAs("invalid_parameter"));
    return Response.json({ entries: entries.map(deletedEntryToJson), ...(next !== undefined && { next }) });
  });

  app.get(`${PATH}/entries/:uuid`, async (context) => {
    const uuid = uuidParameter(context.req.param("uuid"));
    const at = timeParameter("at", queryOf(context, "at").at ?? "");
    const found = await replica.lookup(uuid, { at });
    if (found.kind === "live") return Response.json(pastEntryToJson(found.entry, at.ts));
    const { isComplete } = found;
    const detail = isComplete
      ? `Entry ${uuid} did not exist at ${isoMicros(at.ts)}.`
      : `The history has no record of entry ${uuid} at ${isoMicros(at.ts)}, but some records are missing. The ` +
        "entry may have existed then.";
    throw new Problem("entry_not_found", detail, { members: { isComplete } });
  });

  app.get(`${PATH}/feed`, async (context) => {
    const query = queryOf(context, "by", "site", "since", "after", "entry", "entries");
    const { by, site, since } = historyFilterOf(query);
    // An `EventSource` sends the header only when it reconnects, and the header is then newer than the parameter.
    const after = context.req.header("Last-Event-ID") ?? query.after;
    const options = { by, site, since, after, ...entryOptionsOf(query, Number.POSITIVE_INFINITY) };
    // Do not open a feed for a HEAD request, because the response body would never be read or cancelled.
    if (context.req.method === "HEAD") return new Response(null, { headers: EVENT_STREAM_HEADERS });
    const ended = new AbortController();
    const feed = await Promise.try(() => replica.followHistory({ ...options, signal: ended.signal })).catch(
      rejectAs("invalid_parameter"),
    );
    const events = eventStream(feed, {
      firstId: feed.position,
      render: renderEvent,
      onEnd: () => ended.abort(),
      heartbeatIntervalMs,
      stopping,
    });
    return new Response(events, { headers: EVENT_STREAM_HEADERS });
  });
};

/**
 * Returns a handler that reports the replica's `invalid_argument` error as a client error, and rethrows other errors.
 */
export const rejectAs =
  (code: "invalid_parameter" | "invalid_body") =>
  (cause: unknown): never => {
    const isInvalid = cause instanceof ReplicaError && cause.code === "invalid_argument";
    throw isInvalid ? new Problem(code, cause.message, { cause }) : cause;
  };

const renderEvent = (event: HistoryEvent): string => {
  const { kind, position } = event;
  const data = { kind, position, ...(event.kind === "transaction" && transactionToJson(event)) };
  return `id: ${position}\nevent: ${kind}\ndata: ${JSON.stringify(data)}\n\n`;
};

type Query<Name extends string> = { readonly [N in Name]?: string };

const historyFilterOf = ({ transactions, by, site, since, until }: Query<(typeof FILTER)[number]>): HistoryFilter => {
  if (by?.trim() === "") throw invalidParameter("by must not be empty. Omit it to select every actor.");
  if (site?.trim() === "") throw invalidParameter("site must not be empty. Omit it to select every node.");
  return {
    transactions: transactions?.split(","),
    by,
    site,
    since: since === undefined ? undefined : timeParameter("since", since),
    until: until === undefined ? undefined : timeParameter("until", until),
  };
};

const entryOptionsOf = (
  { entry, entries }: Query<"entry" | "entries">,
  byDefault: number = HTTP_LIMITS.transactionEntriesDefault,
) => ({
  entry: entry === undefined ? undefined : uuidParameter(entry),
  entriesMax: entries === undefined ? byDefault : countOf("entries", entries, HTTP_LIMITS.pageEntriesMax),
});

const countOf = (name: string, text: string, max: number): number => {
  if (/^\d+$/.test(text) && Number(text) <= max) return Number(text);
  throw invalidParameter(`${name} must be an integer from 0 to ${max}, but got ${JSON.stringify(text.slice(0, 60))}.`);
};

const isOldestFirst = (order = "newest"): boolean => {
  if (order === "newest" || order === "oldest") return order === "oldest";
  throw invalidParameter(`order must be newest or oldest, but got ${JSON.stringify(order.slice(0, 60))}.`);
};
