import {
  attributesOf,
  entryPageShape,
  entryShape,
  listOf,
  PROBLEMS,
  problemType,
  schemaReference,
  shape,
  uuidShape,
} from "@concordat/json";
import { toJsonSchemaDefs } from "@valibot/to-json-schema";
import * as v from "valibot";
import {
  conflictPageShape,
  conflictResolutionShape,
  conflictShape,
  conflictSideShape,
  resolvedConflictShape,
} from "../conflict/conflict-shape.js";
import { entryPlanShape } from "../entry/plan-shape.js";
import { kindPageShape, schemaShape, totalsShape } from "../entry/schema-shape.js";
import {
  deletedPageShape,
  historyPageShape,
  pastEntryShape,
  recordedChangeShape,
  recordedTransactionShape,
  revertOutcomeShape,
  transactionIdShape,
  transactionNameShape,
} from "../history/history-shape.js";
import { HTTP_LIMITS } from "../request/http-limits.js";
import { AdjustmentsShape, AGAIN, SeenShape } from "../routes/entry-body.js";
import { RevertBody } from "../routes/reverts-route.js";
import { OperationBody } from "../routes/transaction-body.js";
import { sitesShape } from "../status/site-shape.js";
import { nodeStatusShape } from "../status/status-shape.js";
import { unsentShape } from "../status/unsent-shape.js";
import { type OpenapiObject, ref } from "./operation.js";

const transactionResultShape = shape({
  changeId: v.exactOptional(
    v.pipe(
      shape({ ts: v.pipe(v.number(), v.integer()), server: uuidShape }),
      v.description(
        "The change's time in microseconds since the Unix epoch, and this node's server UUID. Omitted if nothing changed.",
      ),
    ),
  ),
  transactionId: transactionIdShape,
  results: v.pipe(
    listOf(
      shape({
        uuid: uuidShape,
        outcome: v.picklist(["created", "replaced", "modified", "deleted", "recovered", "saved", "unchanged"]),
      }),
    ),
    v.description("One result per operation, in the same order."),
  ),
});

const FROM_SHAPES = toJsonSchemaDefs(
  {
    Entry: entryShape,
    EntryPage: entryPageShape,
    EntryPlan: entryPlanShape,
    Schema: schemaShape,
    KindPage: kindPageShape,
    Totals: totalsShape,
    Conflict: conflictShape,
    ConflictSide: conflictSideShape,
    ConflictPage: conflictPageShape,
    ConflictResolution: conflictResolutionShape,
    ResolvedConflict: resolvedConflictShape,
    EntryPatch: shape({ attributes: attributesOf("Patch") }),
    EntryChanges: shape({ attributes: attributesOf("Change"), seen: SeenShape, adjustments: AdjustmentsShape }),
    Operation: OperationBody,
    TransactionResult: transactionResultShape,
    TransactionName: transactionNameShape,
    RecordedTransaction: recordedTransactionShape,
    RecordedChange: recordedChangeShape,
    HistoryPage: historyPageShape,
    DeletedPage: deletedPageShape,
    PastEntry: pastEntryShape,
    Revert: RevertBody,
    RevertOutcome: revertOutcomeShape,
    Status: nodeStatusShape,
    Sites: sitesShape,
    Unsent: unsentShape,
    Liveness: shape({ live: v.literal(true) }),
    Readiness: shape({ ready: v.boolean(), reasons: v.exactOptional(listOf(v.string())) }),
  },
  {
    target: "draft-2020-12",
    typeMode: "input",
    // Custom checks cannot be converted to JSON Schema, so their metadata describes them instead.
    errorMode: "ignore",
    overrideRef: ({ referenceId }) => schemaReference(referenceId).$ref,
  },
) as OpenapiObject;

/**
 * Builds the schema for a new entry. Read-only properties are allowed and ignored, so that a client can send back an
 * entry that it has read.
 */
const newEntry = ({ properties, ...schema }: OpenapiObject): OpenapiObject => ({
  ...schema,
  properties: Object.fromEntries([
    ...Object.entries(properties as Readonly<Record<string, OpenapiObject>>).map(([name, property]) => [
      name,
      ["uuid", "attributes", "adjustments"].includes(name) ? property : { ...property, readOnly: true },
    ]),
    ["again", { type: "boolean", description: AGAIN }],
    [
      "seen",
      {
        description: "Allowed only with PUT. See `EntryChanges`.",
        $ref: "#/components/schemas/EntryChanges/properties/seen",
      },
    ],
  ]),
  required: ["attributes"],
});

const members = (properties: OpenapiObject, ...required: string[]): OpenapiObject => ({
  type: "object",
  properties,
  required,
  additionalProperties: false,
});

const VALUES = { type: "array", items: ref("Value") };

export const schemas: OpenapiObject = {
  Value: {
    description:
      "Any JSON value except null. A `set` is an array, a `map` is an object, and a `counter` is a number. The " +
      "same rules apply recursively to array elements and object properties.",
    // Client generators cannot express a schema that refers to itself here.
    type: ["string", "number", "boolean", "array", "object"],
    items: {},
    additionalProperties: {},
  },
  Patch: {
    description: "A new value, null to remove the value, or an object whose properties are merged recursively.",
    anyOf: [{ type: "null" }, ref("Value"), { type: "object", additionalProperties: {} }],
  },
  Change: {
    description:
      "An update that is valid for the attribute's merge type. A plain value replaces the attribute, and null " +
      "removes it.",
    anyOf: [
      { type: "null" },
      ref("Value"),
      members({ add: VALUES, remove: VALUES }),
      members({
        set: { type: "object", additionalProperties: ref("Value") },
        remove: { type: "array", items: { type: "string" } },
      }),
      members({ increment: { type: "integer" } }, "increment"),
      {
        description: "A stocktake. It is stored even if it confirms the counter's value.",
        ...members({ count: { type: "integer" } }, "count"),
      },
      {
        description:
          "An idempotent counter update. `by` is a unique client ID, and `total` is that client's running total. " +
          "The update may arrive late, twice, or at any node, because only the update with the highest `step` from " +
          "each client is used.",
        ...members(
          { by: { type: "string" }, step: { type: "integer", minimum: 0 }, total: { type: "integer" } },
          "by",
          "step",
          "total",
        ),
      },
    ],
  },
  ...FROM_SHAPES,
  NewEntry: newEntry(FROM_SHAPES.Entry as OpenapiObject),
  Transaction: members(
    { operations: { type: "array", items: ref("Operation"), minItems: 1, maxItems: HTTP_LIMITS.operationsMax } },
    "operations",
  ),
  Problem: {
    type: "object",
    properties: {
      type: { type: "string", enum: Object.keys(PROBLEMS).map((code) => problemType(code as keyof typeof PROBLEMS)) },
      title: { type: "string" },
      status: { type: "integer" },
      detail: { type: "string", description: "What went wrong, and what to do about it." },
      pointer: { type: "string", description: "The location in the request body, as a JSON pointer (RFC 6901)." },
      operation: {
        type: "integer",
        description: "The index of the failing operation in a transaction, starting at 0.",
      },
      offset: { type: "integer" },
      line: { type: "integer" },
      column: { type: "integer" },
      position: { type: "integer", description: "The position of the error in the filter, starting at 1." },
      isComplete: {
        type: "boolean",
        description:
          "When reading an entry as of an earlier time, false if history records are missing. The entry may then " +
          "have existed at that time.",
      },
      deletedAt: { type: "string", format: "date-time", description: "A UTC timestamp with microseconds." },
    },
    required: ["type", "title", "status", "detail"],
  },
};
