import { HTTP_LIMITS } from "../request/http-limits.js";
import { answer, inHeader, inPath, inQuery, operation } from "./operation.js";

const TEXT = { type: "string" };
const CONFLICT = [inPath("id", TEXT, "As the list shows it.")];

const EVENTS = `Server-sent events. \`put\`: data is the entry as it is now (an entry that changes twice before it is sent shows once).
\`delete\`: data is \`{"uuid": …}\`. \`reset\`: the content was replaced, or the position is too old: read everything anew, then go
on. The id of each event is its position; the stream begins with one, too, without an event.`;

export const changesPath = {
  "/v1/changes": {
    get: operation({
      operationId: "followChanges",
      summary: "Follow entries as they change here, by local writes and by replication",
      description: EVENTS,
      parameters: [
        inHeader(
          "Last-Event-ID",
          "The id of the last event that was handled, or the one that the stream began with; left out, the feed starts now.",
        ),
        inQuery("after", "As `Last-Event-ID`, for a page that is opened again: its `EventSource` has no headers."),
      ],
      answers: { "200": answer(EVENTS, TEXT, { mediaType: "text/event-stream" }) },
      problems: ["invalid_parameter"],
    }),
  },
};

export const schemaPaths = {
  "/v1/schema": {
    get: operation({
      operationId: "readSchema",
      summary: "The rules of this node for attributes",
      answers: { "200": answer("The schema.", "Schema") },
      problems: [],
    }),
  },
  "/v1/kinds": {
    get: operation({
      operationId: "listKinds",
      summary: "The kinds of entries, and how many there are",
      description:
        "The kind of an entry is its attribute `kind`. Where the schema says that it is `ordered`, an index has the answer; otherwise each page counts some of the entries.",
      parameters: [inQuery("cursor", "`next` of the page before.")],
      answers: { "200": answer("A page.", "KindPage") },
      problems: ["invalid_cursor", "invalid_parameter"],
    }),
  },
  "/v1/totals": {
    get: operation({
      operationId: "readTotals",
      summary: "Count entries, and add up an attribute of theirs, also for each value of another one",
      parameters: [
        inQuery("of", "The attribute whose values are added up."),
        inQuery("by", "Gives a total for each value of this attribute."),
        inQuery("kind", "Only entries of this kind."),
        inQuery("filter", "As in `GET /v1/entries`."),
        inQuery("search", "As in `GET /v1/entries`."),
      ],
      answers: { "200": answer("The totals.", "Totals") },
      problems: ["invalid_filter", "invalid_parameter"],
    }),
  },
  "/v1/export": {
    get: operation({
      operationId: "exportEntries",
      summary: "All entries of one moment, or those that match a filter, one a line (NDJSON)",
      parameters: [inQuery("filter", "As in `GET /v1/entries`."), inQuery("search", "As in `GET /v1/entries`.")],
      answers: { "200": answer("An entry a line.", TEXT, { mediaType: "application/x-ndjson" }) },
      problems: ["invalid_filter", "invalid_parameter"],
    }),
  },
};

export const conflictPaths = {
  "/v1/conflicts": {
    get: operation({
      operationId: "listConflicts",
      summary: "List the conflicts that are not settled yet",
      description: "The same on every node that has the same state and the same schema.",
      parameters: [
        inQuery("limit", undefined, {
          type: "integer",
          minimum: 1,
          maximum: HTTP_LIMITS.pageConflictsMax,
          default: HTTP_LIMITS.pageEntriesDefault,
        }),
        inQuery("after", "`next` of the page before."),
        inQuery("cause", "Only the conflicts of this cause."),
        inQuery("uuid", "Only the conflicts in which this entry takes part; `limit` and `after` do not matter then.", {
          type: "string",
          format: "uuid",
        }),
      ],
      answers: { "200": answer("A page.", "ConflictPage") },
      problems: ["invalid_parameter", "invalid_uuid"],
    }),
  },
  "/v1/conflicts/{id}": {
    get: operation({
      operationId: "readConflict",
      summary: "Read a conflict",
      parameters: CONFLICT,
      answers: { "200": answer("The conflict.", "Conflict") },
      problems: ["conflict_not_found"],
    }),
  },
  "/v1/conflicts/{id}/resolve": {
    post: operation({
      operationId: "resolveConflict",
      summary: "Settle a conflict, or all of one cause, on every node",
      parameters: CONFLICT,
      body: ["ConflictResolution"],
      answers: {
        "200": answer("Settled; `uuid` is the entry that holds what was kept.", "ResolvedConflict", {
          headers: ["Concordat-Token"],
        }),
      },
      problems: ["conflict_not_found", "entry_exists", "entry_deleted"],
    }),
  },
};

export const statusPath = {
  "/v1/status": {
    get: operation({
      operationId: "readStatus",
      summary: "The state of this node and its links",
      answers: { "200": answer("The status.", "Status") },
      problems: [],
    }),
  },
  "/v1/unsent": {
    get: operation({
      operationId: "readUnsent",
      summary: "Check or wait until local writes have reached a full node",
      parameters: [
        inQuery("token", "The `Concordat-Token` of the write to check. The default is every write made so far."),
        inQuery("wait", "The number of seconds to wait for the writes to be sent.", {
          type: "number",
          minimum: 0,
          maximum: HTTP_LIMITS.waitMaxS,
          default: 0,
        }),
      ],
      answers: { "200": answer("The unsent writes. After a timeout, `isSent` is false.", "Unsent") },
      problems: ["invalid_parameter", "invalid_token"],
    }),
  },
};

export const servicePaths = {
  "/livez": {
    get: operation({
      operationId: "readLiveness",
      summary: "Whether the process answers",
      answers: { "200": answer("It does.", "Liveness") },
    }),
  },
  "/readyz": {
    get: operation({
      operationId: "readReadiness",
      summary: "Whether clients should be sent to this node",
      answers: { "200": answer("Ready.", "Readiness"), "503": answer("Not ready, and why.", "Readiness") },
    }),
  },
  "/metrics": {
    get: operation({
      operationId: "readMetrics",
      summary: "Metrics in Prometheus' text format",
      answers: { "200": answer("In its text format.", TEXT, { mediaType: "text/plain" }) },
      problems: [],
    }),
  },
  "/openapi.json": {
    get: operation({
      operationId: "readOpenapi",
      summary: "This description",
      answers: { "200": answer("OpenAPI 3.1.", { type: "object" }) },
    }),
  },
};
