import type { Operation, ValueChange } from "@concordat/client/protocol";
import type { PartnerStatus, Transaction } from "@concordat/replica";
import {
  describeUnorderedWrites,
  type FieldName,
  recordFirstCommit,
  recordRetry,
  reportUnordered,
} from "@concordat/replica/internal";
import type { UnpackedWrite } from "../../request/received-request.js";
import { applyOperations, type WriteContext } from "../../write/apply-operations.js";
import { assignsCounter } from "../../write/counter-assignments.js";
import type { Counter } from "../../write/counter-increments.js";
import { writeFieldReceipts } from "../../write/field-receipts.js";
import { UnchangedFields } from "../../write/unchanged-fields.js";
import { findLateIncrements } from "./late-increments.js";
import { hashFields } from "./order-marks.js";
import type { Resend } from "./order-rules.js";
import { needsOrder, type PlanContext, ResendPlan } from "./resend-plan.js";

export interface ApplyContext extends WriteContext {
  /** The counters that may count the transaction twice, because it retries a rejected transaction. */
  readonly doubts: readonly Counter[];
}

export interface OrderContext extends ApplyContext, Pick<PlanContext, "isOwnChange"> {
  readonly resend: Resend;
  /** Starts or continues the wait for other clients, and returns whether it still lasts. */
  readonly awaitsOthers: () => boolean;
  /** Returns the partners that may have writes which this node lacks. */
  readonly findUnsynced: () => readonly PartnerStatus[];
  /** Returns whether the transaction is known to have been committed by another node, and not lost by this node. */
  readonly isFromOtherNode: () => boolean;
}

export type OrderOutcome =
  | { readonly kind: "held" }
  | {
      readonly kind: "applied";
      readonly repeatsHash: number;
      /** The findings that the transaction stores. Log them once it has been committed. */
      readonly warnings: readonly string[];
    };

/**
 * Applies a transaction that a node may have executed before, without replacing any later write.
 *
 * @throws Rejection, SuspectedFork, CheckFailure
 */
export const applyInOrder = async (context: OrderContext, write: UnpackedWrite): Promise<OrderOutcome> => {
  const { resend, rights, transaction } = context;
  const confirmed = resend.kind === "confirmed" ? resend : undefined;
  const plan = await ResendPlan.create(context, write.operations, context.held);
  const isUnexpected = (repeated: readonly FieldName[]): boolean =>
    confirmed !== undefined && hashFields(repeated) !== confirmed.repeatsHash;
  // Another client's sale may need the missing value, if `allows` reads it.
  const isEarly = plan.early.some(({ merge }) => merge !== "set" || rights.hasAllows) && isUnexpected(plan.early);
  if (isEarly && !confirmed?.isArriving && context.awaitsOthers()) return { kind: "held" };
  const lateIncrements = confirmed ? await findLateIncrements(context, write, confirmed) : [];
  const unchanged = new UnchangedFields(context);
  const skipped: Operation[] = [];
  const onSkipped = (operation: Operation): void => {
    skipped.push(operation);
    context.onSkipped?.(operation);
  };
  await applyOperations(
    { ...context, held: plan.held, unchanged, onSkipped },
    { ...write, operations: plan.operations },
  );
  await unchanged.finish();
  await writeFieldReceipts(transaction, plan.hidden);
  if (confirmed && (write.operations.some(needsOrder) || assignsCounter(write)))
    await recordFirstCommit(transaction, confirmed.first);
  if (resend.kind === "unanswered" && resend.isFromElsewhere && write.operations.some(needsOrder))
    await recordRetry(transaction);
  // Another database has executed the transaction, or may have. A node that has its receipt is receiving its writes.
  const isSecond = resend.kind === "confirmed" ? !resend.isArriving : resend.isFromElsewhere;
  const applied = plan.operations.filter((one) => !plan.held.has(one));
  const unmerged = findUnmerged(rights, applied, skipped);
  // The missing commit proves that its node is not in sync with this node, even if the two are not partners.
  const isCutOff = unmerged.length > 0 && context.isFromOtherNode();
  const doubts = [
    ...skipped.flatMap((one) => (isSecond && one.corrects ? declaredOf(rights, one, one.corrects) : [])),
    ...(isCutOff ? unmerged : await keepContested(context, isSecond ? unmerged : [])),
    ...plan.doubts,
    ...lateIncrements,
    ...context.doubts,
    ...(isUnexpected(unchanged.repeated) ? unchanged.rejected : []),
  ];
  return { kind: "applied", repeatsHash: hashFields(unchanged.repeated), warnings: reportDoubts(context, doubts) };
};

/**
 * Returns the changed sets and the skipped counters, in which a second execution can do harm without a conflict. A
 * later write to a register, a map key or a file returns from a partner as a conflict.
 */
export const findUnmerged = (
  rights: WriteContext["rights"],
  operations: readonly Operation[],
  skipped: readonly Operation[],
): Counter[] => {
  const sets = operations
    .filter(({ op }) => op === "modify")
    .flatMap(({ changes, uuid }) =>
      Object.entries(changes).flatMap(([attribute, change]) => (changesElements(change) ? { uuid, attribute } : [])),
    );
  const counters = skipped.flatMap((one) => (one.corrects ? [] : declaredOf(rights, one, Object.keys(one.changes))));
  return [...new Map([...sets, ...counters].map((one) => [one.uuid + one.attribute, one])).values()];
};

/** A form that leaves a set unchanged can send a change without elements, which cannot undo a later write. */
const changesElements = (change: ValueChange): boolean =>
  change.merge === "set" && change.add.length + change.remove.length > 0;

/** Returns the fields that an unsynced partner may have changed since. A site has only the entries of its areas. */
const keepContested = async (context: OrderContext, fields: readonly Counter[]): Promise<Counter[]> => {
  const partners = fields.length > 0 ? context.findUnsynced() : [];
  const contested: Counter[] = [];
  for (const field of partners.length > 0 ? fields : []) {
    const area = (await context.transaction.get(field.uuid))?.attributes[context.rights.layout.areaAttribute];
    const mayHaveEntry = ({ site }: PartnerStatus): boolean =>
      !site || typeof area !== "string" || site.reads.includes(area) || site.was?.includes(area) === true;
    if (partners.some(mayHaveEntry)) contested.push(field);
  }
  return contested;
};

/** No check has seen the names in a skipped operation, and the client has chosen them. */
const declaredOf = (rights: WriteContext["rights"], { kind, uuid }: Operation, names: readonly string[]): Counter[] =>
  [...new Set(names)].flatMap((attribute) =>
    rights.kindNamed(kind)?.byStored.has(attribute) ? { uuid, attribute } : [],
  );

/** Stores a finding for each attribute, and returns the warnings for the log. A set or a map has many fields. */
export const reportDoubts = (
  { rights: { user }, transaction }: Pick<WriteContext, "rights" | "transaction">,
  fields: readonly Pick<FieldName, "attribute" | "uuid">[],
): string[] => {
  if (fields.length === 0) return [];
  const distinct = new Map(fields.map(({ attribute, uuid }) => [uuid + attribute, { uuid, attribute, user }]));
  const writes = [...distinct.values()];
  reportUnordered(transaction, writes);
  return writes.map((write) => `createSync: ${describeUnorderedWrites([write])}`);
};

/** Stores the finding that a user's resent write may be out of order, and returns the warning for the log. */
export const reportDoubt = (
  transaction: Transaction,
  user: string,
  { attribute, uuid }: Pick<FieldName, "attribute" | "uuid">,
): string => {
  const write = { uuid, attribute, user };
  reportUnordered(transaction, [write]);
  return `createSync: ${describeUnorderedWrites([write])}`;
};
