import { HTTP_LIMITS } from "../request/http-limits.js";
import { PERIODS } from "../routes/totals-json.js";
import { answer, BY, inHeader, inPath, inQuery, operation, WRITE_HEADERS } from "./operation.js";

const TEXT = { type: "string" };
const CONFLICT = [inPath("id", TEXT, "The conflict's ID, as returned in the list.")];

const EVENTS = `A stream of server-sent events. The data of a \`put\` event is the current entry, so an entry that changes twice before it is
sent appears once. The data of a \`delete\` event is \`{"uuid": …}\`. A \`reset\` event means that the data was replaced or the
position is too old, so the client must read everything again before it continues. The ID of each event is its position in the
feed. The stream also starts with an ID that has no event.`;

export const changesPath = {
  "/v1/changes": {
    get: operation({
      operationId: "followChanges",
      summary: "Stream local and replicated changes to entries",
      description: EVENTS,
      parameters: [
        inHeader(
          "Last-Event-ID",
          "The ID of the last event that the client handled, or the ID that the stream started with. If omitted, the feed starts now.",
        ),
        inQuery("after", "The same as `Last-Event-ID`, for browsers, whose `EventSource` cannot set headers."),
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
      summary: "Read this node's schema",
      answers: { "200": answer("The schema.", "Schema") },
      problems: [],
    }),
  },
  "/v1/kinds": {
    get: operation({
      operationId: "listKinds",
      summary: "List the kinds of entries with their counts",
      description:
        "An entry's kind is the value of its `kind` attribute. If that attribute is `ordered`, the counts come " +
        "from its index. Otherwise, each page contains the counts for a subset of the entries.",
      parameters: [inQuery("cursor", "The `next` value of the previous page, for pagination.")],
      answers: { "200": answer("A page of counts.", "KindPage") },
      problems: ["invalid_cursor", "invalid_parameter"],
    }),
  },
  "/v1/totals": {
    get: operation({
      operationId: "readTotals",
      summary: "Count entries and sum an attribute, optionally grouped by attributes and calendar periods",
      parameters: [
        inQuery("of", "The attribute to sum."),
        inQuery("by", "The attribute to group by. The rows are sorted by group."),
        inQuery("thenBy", "An additional attribute to group by. The parameter may be repeated.", {
          type: "array",
          items: { type: "string" },
          maxItems: HTTP_LIMITS.groupingsMax - 1,
        }),
        inQuery(
          "per",
          "Groups the dates, days or timestamps of the last grouping attribute by calendar period. A week is " +
            "identified by the date of its Monday.",
          {
            type: "string",
            enum: PERIODS,
          },
        ),
        inQuery(
          "timeZone",
          "The IANA time zone of the periods, such as `Europe/Zurich`. The default is UTC. Plain dates and " +
            "timestamps without a UTC offset are not converted to this time zone.",
        ),
        inQuery("kind", "Include only entries of this kind."),
        inQuery("filter", "A filter, as in `GET /v1/entries`."),
        inQuery("search", "Search words, as in `GET /v1/entries`."),
        inQuery("searchIn", "The attributes to search, as in `GET /v1/entries`."),
        inQuery("typos", "Makes `search` tolerate typos, as in `GET /v1/entries`.", { type: "boolean" }),
      ],
      answers: { "200": answer("The totals.", "Totals") },
      problems: ["invalid_filter", "invalid_parameter"],
    }),
  },
  "/v1/export": {
    get: operation({
      operationId: "exportEntries",
      summary: "Export a snapshot of all entries, or of matching entries, as NDJSON",
      parameters: [
        inQuery("filter", "A filter, as in `GET /v1/entries`."),
        inQuery("search", "Search words, as in `GET /v1/entries`."),
        inQuery("searchIn", "The attributes to search, as in `GET /v1/entries`."),
        inQuery("typos", "Makes `search` tolerate typos, as in `GET /v1/entries`.", { type: "boolean" }),
      ],
      answers: { "200": answer("One entry per line.", TEXT, { mediaType: "application/x-ndjson" }) },
      problems: ["invalid_filter", "invalid_parameter"],
    }),
  },
};

export const conflictPaths = {
  "/v1/conflicts": {
    get: operation({
      operationId: "listConflicts",
      summary: "List unresolved conflicts",
      description: "Nodes with the same data and the same schema list the same conflicts.",
      parameters: [
        inQuery("limit", undefined, {
          type: "integer",
          minimum: 1,
          maximum: HTTP_LIMITS.pageConflictsMax,
          default: HTTP_LIMITS.pageEntriesDefault,
        }),
        inQuery("after", "The `next` value of the previous page, for pagination."),
        inQuery("cause", "Return only conflicts with this cause."),
        inQuery("uuid", "Return only conflicts that involve this entry. `limit` and `after` are then ignored.", {
          type: "string",
          format: "uuid",
        }),
      ],
      answers: { "200": answer("A page of conflicts.", "ConflictPage") },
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
      summary: "Resolve a conflict, or all conflicts with one cause, on every node",
      parameters: [...CONFLICT, BY],
      body: ["ConflictResolution"],
      answers: {
        "200": answer(
          "The conflict was resolved. `uuid` identifies the entry that contains the values that were kept.",
          "ResolvedConflict",
          {
            headers: WRITE_HEADERS,
          },
        ),
      },
      problems: ["invalid_parameter", "conflict_not_found", "entry_exists", "entry_deleted"],
    }),
  },
};

export const statusPath = {
  "/v1/status": {
    get: operation({
      operationId: "readStatus",
      summary: "Read the state of this node and its replication links",
      answers: { "200": answer("The status.", "Status") },
      problems: [],
    }),
  },
  "/v1/sites": {
    get: operation({
      operationId: "listSites",
      summary: "List the sites of the cluster, with when and where each was last seen",
      answers: { "200": answer("The sites, including those that follow other full nodes.", "Sites") },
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
      summary: "Check whether the process is responding",
      answers: { "200": answer("The process is alive.", "Liveness") },
    }),
  },
  "/readyz": {
    get: operation({
      operationId: "readReadiness",
      summary: "Check whether this node is ready for clients",
      answers: {
        "200": answer("Ready.", "Readiness"),
        "503": answer("The node is not ready. The body gives the reasons.", "Readiness"),
      },
    }),
  },
  "/metrics": {
    get: operation({
      operationId: "readMetrics",
      summary: "Read metrics in the Prometheus text format",
      answers: { "200": answer("The current metrics.", TEXT, { mediaType: "text/plain" }) },
      problems: [],
    }),
  },
  "/openapi.json": {
    get: operation({
      operationId: "readOpenapi",
      summary: "Read this OpenAPI document",
      answers: { "200": answer("OpenAPI 3.1.", { type: "object" }) },
    }),
  },
};
