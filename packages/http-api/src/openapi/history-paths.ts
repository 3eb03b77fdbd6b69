import { HTTP_LIMITS } from "../request/http-limits.js";
import { answer, BY, inPath, inQuery, operation, WRITE_HEADERS } from "./operation.js";

const TIME = { type: "string", format: "date-time" };

const SITE = inQuery("site", "The name of the site that made the transactions, even if it has been removed.");
const ACTOR = inQuery("by", "The first words of the actor's name, such as `token price-job`.");
const SINCE = inQuery("since", "The earliest time, inclusive.", TIME);

const FILTER = [
  inQuery("transactions", "The comma-separated IDs or short IDs of the transactions."),
  ACTOR,
  SITE,
  SINCE,
  inQuery("until", "The latest time, inclusive.", TIME),
];

const PAGE = [
  inQuery("limit", "The maximum size of the page. A page may be shorter and still have a `next` cursor.", {
    type: "integer",
    minimum: 1,
    maximum: HTTP_LIMITS.pageTransactionsMax,
    default: HTTP_LIMITS.pageEntriesDefault,
  }),
  inQuery("cursor", "The `next` value of the previous page, for pagination."),
];

const entryParameters = (byDefault?: number) => [
  inQuery("entry", "Return only the changes to this entry. The entry may have been deleted.", {
    type: "string",
    format: "uuid",
  }),
  inQuery("entries", "The maximum number of entries whose changes are listed for each transaction.", {
    type: "integer",
    minimum: 0,
    maximum: HTTP_LIMITS.pageEntriesMax,
    ...(byDefault && { default: byDefault }),
  }),
];

const EVENTS =
  "A stream of server-sent events. The data of each event has its `kind`, and its `position`, which is also the event's ID. A `transaction` event adds the fields of a `RecordedTransaction`, with all of its changes unless `entries` is set. A `gap` event means that transactions may be missing.";

export const historyPaths = {
  "/v1/history": {
    get: operation({
      operationId: "listHistory",
      summary: "List recorded transactions with their times, actors and changes",
      parameters: [
        ...FILTER,
        ...entryParameters(HTTP_LIMITS.transactionEntriesDefault),
        inQuery("entriesFrom", "Skip this many entries of each transaction.", { type: "integer", minimum: 0 }),
        inQuery("order", "Which transaction is listed first.", { type: "string", enum: ["newest", "oldest"] }),
        ...PAGE,
      ],
      answers: {
        "200": answer(
          "A page of transactions, newest first by default. A page contains fewer transactions if their values are " +
            "large.",
          "HistoryPage",
        ),
      },
      problems: ["invalid_parameter", "invalid_uuid", "transaction_not_found"],
    }),
  },
  "/v1/history/deleted": {
    get: operation({
      operationId: "listDeletedEntries",
      summary: "List deleted entries with their last values",
      description: "The parameters select the transactions that deleted the entries.",
      parameters: [...FILTER, inQuery("kind", "Return only entries of this kind."), ...PAGE],
      answers: { "200": answer("A page of entries, most recently deleted first.", "DeletedPage") },
      problems: ["invalid_parameter", "transaction_not_found"],
    }),
  },
  "/v1/history/entries/{uuid}": {
    get: operation({
      operationId: "readPastEntry",
      summary: "Read an entry as of an earlier time, even if it has been deleted since",
      parameters: [
        inPath("uuid", { type: "string", format: "uuid" }),
        { ...inQuery("at", "Include all changes up to and including this time.", TIME), required: true },
      ],
      answers: { "200": answer("The entry as of that time.", "PastEntry") },
      problems: ["invalid_parameter", "invalid_uuid", "entry_not_found", "entry_too_large"],
    }),
  },
  "/v1/history/feed": {
    get: operation({
      operationId: "followHistory",
      summary: "Stream transactions as their records reach this node",
      parameters: [
        ACTOR,
        SITE,
        inQuery("since", "Starts with the transactions that the node has already recorded since this time.", TIME),
        inQuery("after", "Resumes after this position. The header `Last-Event-ID` takes precedence."),
        ...entryParameters(),
      ],
      answers: { "200": answer(EVENTS, { type: "string" }, { mediaType: "text/event-stream" }) },
      problems: ["invalid_parameter", "invalid_uuid"],
    }),
  },
  "/v1/reverts": {
    post: operation({
      operationId: "revert",
      summary: "Revert transactions on every node, or preview a revert",
      description:
        "Reverts the transactions that match all of `transactions`, `by`, `since` and `until`. Later changes by " +
        "others are preserved. A large revert writes in steps, and stops if the client disconnects. Repeating the " +
        "request finishes an interrupted revert, and writes nothing if the revert is already complete.",
      parameters: [BY],
      body: ["Revert"],
      answers: {
        "200": answer("The result of the revert, or its preview in a dry run.", "RevertOutcome", {
          headers: WRITE_HEADERS,
        }),
      },
      problems: ["invalid_parameter", "transaction_not_found", "history_off"],
    }),
  },
};
