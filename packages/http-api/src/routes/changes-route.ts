import { entryToJson } from "@concordat/json";
import type { Change } from "@concordat/replica";
import type { Hono } from "hono";
import { eventStream } from "../request/event-stream.js";
import type { ApiContext } from "./api-context.js";

/**
 * The change feed as server-sent events: `put` with the entry, `delete` with the uuid, and `reset` when the client has
 * to read everything again. The id of an event is its position. The feed continues after `Last-Event-ID`, or begins
 * now. It starts with an id, before any event.
 */
export const registerChangesRoute = (app: Hono, { replica, heartbeatIntervalMs }: ApiContext): void => {
  app.get("/v1/changes", ({ req }) => {
    // Nothing would ever read or cancel the body of a HEAD request.
    if (req.method === "HEAD") return new Response(null, { headers: HEADERS });
    const ended = new AbortController();
    // An `EventSource` sends the header only when it connects again, and then the header is the later one.
    const after = req.header("Last-Event-ID") ?? req.query("after");
    const changes = replica.changes({ signal: ended.signal, ...(after && { after }) });
    const onEnd = (): void => ended.abort();
    const options = { firstId: changes.position, render: changeEvent, onEnd, heartbeatIntervalMs };
    return new Response(eventStream(changes, options), { headers: HEADERS });
  });
};

const HEADERS = {
  "Content-Type": "text/event-stream",
  // Proxies would delay events to compress them, and nginx until some kilobytes have arrived.
  "Cache-Control": "no-store, no-transform",
  "X-Accel-Buffering": "no",
  "Content-Encoding": "identity",
};

const changeEvent = (change: Change): string =>
  `id: ${change.position}\nevent: ${change.kind}\ndata: ${JSON.stringify(changeData(change))}\n\n`;

const changeData = (change: Change): object => {
  switch (change.kind) {
    case "put":
      return entryToJson(change.entry);
    case "delete":
      return { uuid: change.uuid };
    case "reset":
      return {};
  }
};
