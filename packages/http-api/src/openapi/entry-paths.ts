import { schemaReference } from "@concordat/json";
import { HTTP_LIMITS } from "../request/http-limits.js";
import { answer, BY, inHeader, inPath, inQuery, operation, WRITE_HEADERS } from "./operation.js";

const ONE_ENTRY = [
  inPath("uuid", { type: "string", format: "uuid" }),
  inHeader("If-Match", "Proceed only if the entry is at one of these versions (RFC 9110). `*` matches any version."),
  inHeader(
    "If-None-Match",
    "Proceed only if the entry is at none of these versions. With `*`, proceed only if the entry does not exist.",
  ),
];

const FILTER = `A SCIM filter (RFC 7644, section 3.4.2.2), such as \`title sw "he" and (tags eq "new" or not (hits gt 3))\`.
The operators are eq, ne, co, sw, ew, gt, ge, lt, le and pr, combined with and, or, not and parentheses. Attribute names are
case-sensitive, use dots to reach into maps, and need double quotes if they contain other characters. Operands are JSON
values. An array matches if any element matches. \`ne\` is the negation of \`eq\`, and \`eq null\` matches a missing value.
\`customer[town eq "Bern"]\` filters by a referenced entry. \`@uuid\`, \`@createdAt\` and \`@modifiedAt\` are the entry's metadata.
For a declared date, a complete time with an offset is compared as an instant.`;

const SEARCH =
  "Words to search for in the strings, numbers and dates of an entry, ignoring case, accents and punctuation. At most " +
  "100 different words are accepted. Without a sort order, the best match comes first.";

const LATE =
  "Use this if the client read the entry from another node. If the entry has not reached this node yet, the " +
  "deletion stays pending for at least 30 days.";

const written = (description: string) => answer(description, "Entry", { headers: ["ETag", ...WRITE_HEADERS] });
const created = (description: string) =>
  answer(description, "Entry", { headers: ["ETag", ...WRITE_HEADERS, "Location"] });

const OF_ONE_ENTRY = ["invalid_uuid", "invalid_parameter"] as const;
const OF_A_CHANGE = [...OF_ONE_ENTRY, "entry_not_found", "entry_deleted", "precondition_failed"] as const;

export const entryPaths = {
  "/v1/entries": {
    post: operation({
      operationId: "createEntry",
      summary: "Create an entry",
      parameters: [BY],
      body: ["NewEntry"],
      answers: { "201": created("The created entry.") },
      problems: ["invalid_parameter", "entry_exists", "entry_deleted"],
    }),
    get: operation({
      operationId: "listEntries",
      summary: "List entries, in UUID order or sorted",
      parameters: [
        inQuery("filter", FILTER, { type: "string", maxLength: 8192 }),
        inQuery("search", SEARCH, { type: "string", maxLength: 8192 }),
        inQuery("searchIn", "Limits `search` to these comma-separated attributes. Names are written as in a filter."),
        inQuery("typos", "Makes `search` tolerate typos, except in words with a digit.", { type: "boolean" }),
        inQuery(
          "kind",
          "Return only entries whose `kind` attribute has this value. If the kind is declared in the schema, the " +
            "query uses that kind's indexes.",
        ),
        inQuery(
          "limit",
          "The maximum number of entries per page. A page may have fewer entries and still have a `next` cursor.",
          {
            type: "integer",
            minimum: 1,
            maximum: HTTP_LIMITS.pageEntriesMax,
            default: HTTP_LIMITS.pageEntriesDefault,
          },
        ),
        inQuery(
          "sort",
          "The name of one attribute to sort by, taken literally. Prefix it with `-` for descending order. Unless " +
            "an index provides that order, each request scans all matching entries.",
        ),
        inQuery(
          "orderBy",
          'Comma-separated sort keys, such as `shop,-"unit price",-@createdAt`. Names are written as in a filter, and `-` means descending order. Cannot be combined with `sort`.',
        ),
        inQuery(
          "locale",
          "Sort strings in the alphabetical order of this language, such as `de` or `sv`, instead of by code point. " +
            "The locale applies to all sort keys. No index provides this order.",
        ),
        inQuery(
          "missing",
          "By default, entries that have no value for the first sort key come last, regardless of the sort " +
            "direction. With `omit`, they are left out.",
          {
            type: "string",
            enum: ["omit", "last"],
          },
        ),
        inQuery("cursor", "The `next` or `previous` value of another page, for pagination."),
        inQuery("total", "Also return the total number of matching entries across all pages.", { type: "boolean" }),
        inQuery("explain", "Return the query plan instead of entries.", { type: "boolean" }),
        inQuery(
          "uuids",
          `Return the existing entries with these comma-separated UUIDs, in the given order. Accepts at most ${HTTP_LIMITS.uuidsMax} UUIDs, and cannot be combined with other parameters.`,
        ),
      ],
      answers: {
        // Declare only `EntryPage`, because a union of both schemas would change the result type in generated clients.
        "200": {
          ...answer("A page of entries. With `explain=true`, the body is an `EntryPlan` instead.", "EntryPage"),
          "x-explain-schema": schemaReference("EntryPlan"),
        },
      },
      problems: ["invalid_filter", "invalid_cursor", "invalid_parameter", "invalid_uuid"],
    }),
  },
  "/v1/entries/{uuid}": {
    get: operation({
      operationId: "readEntry",
      summary: "Read an entry",
      parameters: ONE_ENTRY,
      answers: {
        "200": answer("The entry.", "Entry", { headers: ["ETag"] }),
        "304": answer("The entry is at a version listed in `If-None-Match`."),
      },
      problems: OF_A_CHANGE,
    }),
    put: operation({
      operationId: "putEntry",
      summary: "Create an entry, or replace all of its attributes",
      parameters: [...ONE_ENTRY, BY],
      body: ["NewEntry"],
      answers: { "200": written("Replaced."), "201": created("Created.") },
      problems: [...OF_ONE_ENTRY, "entry_deleted", "precondition_failed"],
    }),
    patch: operation({
      operationId: "patchEntry",
      summary: "Apply a JSON Merge Patch (RFC 7396) to an entry",
      parameters: [...ONE_ENTRY, BY],
      body: ["EntryPatch", "application/merge-patch+json", "application/json"],
      answers: { "200": written("The updated entry.") },
      problems: OF_A_CHANGE,
    }),
    delete: operation({
      operationId: "deleteEntry",
      summary: "Delete an entry (a later write with `again` can restore it under the same UUID)",
      parameters: [...ONE_ENTRY, BY, inQuery("late", LATE, { type: "boolean" })],
      answers: {
        "202": answer(
          "The entry has not arrived yet, and will be deleted when it does. Returned only with `late`.",
          undefined,
        ),
        "204": answer("Deleted.", undefined, { headers: WRITE_HEADERS }),
      },
      problems: [...OF_A_CHANGE, "storage_full", "read_only"],
    }),
  },
  "/v1/entries/{uuid}/modify": {
    post: operation({
      operationId: "modifyEntry",
      summary: "Change sets, maps and counters element by element, so that concurrent changes are all kept",
      parameters: [...ONE_ENTRY, BY],
      body: ["EntryChanges"],
      answers: { "200": written("The updated entry.") },
      problems: OF_A_CHANGE,
    }),
  },
  "/v1/transactions": {
    post: operation({
      operationId: "transact",
      summary: "Apply several writes atomically under one change ID",
      description:
        "The operations run in order, and each sees the results of the previous ones. An error gives the index of the failing operation in `operation`.",
      parameters: [BY],
      body: ["Transaction"],
      answers: { "200": answer("All operations were applied.", "TransactionResult", { headers: WRITE_HEADERS }) },
      problems: ["invalid_parameter", "entry_not_found", "entry_exists", "entry_deleted", "precondition_failed"],
    }),
  },
};
