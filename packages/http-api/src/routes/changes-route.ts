import type { Change } from "@concordat/replica";
import type { Hono } from "hono";
import { editableToJson } from "../entry/counter-adjustments.js";
import { EVENT_STREAM_HEADERS, eventStream } from "../request/event-stream.js";
import type { ApiContext } from "./api-context.js";

/**
 * Serves the change feed as server-sent events: `put` with the entry, `delete` with the UUID, and `reset` when the
 * client has to read everything again. Each event's ID is its position in the feed. The feed resumes after the
 * `Last-Event-ID` header or the `after` parameter, and otherwise starts at the current position. It sends an ID before
 * any event.
 */
export const registerChangesRoute = (app: Hono, { replica, heartbeatIntervalMs, stopping }: ApiContext): void => {
  app.get("/v1/changes", ({ req }) => {
    // Do not open a feed for a HEAD request, because the response body would never be read or cancelled.
    if (req.method === "HEAD") return new Response(null, { headers: EVENT_STREAM_HEADERS });
    const ended = new AbortController();
    // The header takes precedence, because an `EventSource` sends the header only when it reconnects, and the header is
    // then newer than the query parameter.
    const after = req.header("Last-Event-ID") ?? req.query("after");
    const changes = replica.changes({ signal: ended.signal, ...(after && { after }) });
    const onEnd = (): void => ended.abort();
    const options = { firstId: changes.position, render: changeEvent, onEnd, heartbeatIntervalMs, stopping };
    return new Response(eventStream(changes, options), { headers: EVENT_STREAM_HEADERS });
  });
};

const changeEvent = (change: Change): string =>
  `id: ${change.position}\nevent: ${change.kind}\ndata: ${JSON.stringify(changeData(change))}\n\n`;

const changeData = (change: Change): object => {
  switch (change.kind) {
    case "put":
      return editableToJson(change.entry);
    case "delete":
      return { uuid: change.uuid };
    case "reset":
      return {};
  }
};
