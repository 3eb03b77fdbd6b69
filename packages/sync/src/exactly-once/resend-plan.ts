import type { Operation, ValueChange } from "@concordat/client/protocol";
import type { ChangeId, Entry } from "@concordat/replica";
import { type FieldName, type FieldWrite, lastWritesOf } from "@concordat/replica/internal";
import { acceptedOf, type EntryAttribute } from "@concordat/replica/portable";
import { type Assignment, compareChange } from "../write/attribute-change.js";
import { splitFields, withoutFields } from "../write/field-changes.js";
import { type ConditionContext, kindOf } from "../write/preconditions.js";
import { rejectionOf } from "../write/rejection.js";
import { isInDoubt, isReplaced, type Order, orderOf, type Resend } from "./order-rules.js";

export interface PlanContext extends ConditionContext {
  readonly resend: Resend;
  /** Returns whether a change has executed an earlier transaction of the same client. */
  readonly isOwnChange: (change: ChangeId) => Promise<boolean>;
}

/** Returns whether an operation does more than create an entry or increment counters, which need no order. */
export const needsOrder = ({ changes, isCondition, op }: Operation): boolean =>
  !isCondition && (op === "delete" || (op === "modify" && Object.values(changes).some(isAssignment)));

const isAssignment = (change: ValueChange): change is Assignment =>
  change.merge !== "counter" && !(change.merge === "register" && change.isDefault);

/** Returns the name for all fields of an attribute, unless its merge type has no fields. */
export const fieldsOf = (
  { uuid }: Entry,
  { rules: { merge = "register" }, stored }: EntryAttribute,
): FieldName | undefined =>
  merge === "register" || merge === "map" || merge === "set" ? { uuid, attribute: stored, merge } : undefined;

/** What remains of a resent transaction without the fields that later transactions have written. */
export class ResendPlan {
  /** The operations keep their positions, from which the steps of counters are derived. */
  readonly operations: Operation[] = [];
  /** The operations that must not be applied. */
  readonly held = new Set<Operation>();
  /** The fields whose values a person must check. */
  readonly doubts: FieldName[] = [];
  /** Whether a register or a map key still lacks the earlier write that the transaction undoes. */
  isEarly = false;
  /** Only the first write to a field can be compared with the stored value. Further writes share its fate. */
  readonly #decisions = new Map<string, { readonly order: Order; readonly isSkipped: boolean }>();

  private constructor(private readonly context: PlanContext) {}

  /** @param held the operations whose effect the node still has. */
  static async create(
    context: PlanContext,
    operations: readonly Operation[],
    held?: ReadonlySet<Operation>,
  ): Promise<ResendPlan> {
    const plan = new ResendPlan(context);
    for (const operation of operations) {
      const rest = held?.has(operation) ? undefined : await plan.#reduce(operation);
      plan.operations.push(rest ?? operation);
      if (rest === undefined) plan.held.add(operation);
    }
    return plan;
  }

  /** Returns the rest of an operation. A forbidden or invalid change is kept, so that it is rejected as usual. */
  async #reduce(operation: Operation): Promise<Operation | undefined> {
    const { rights, transaction } = this.context;
    const { isCondition, op, uuid } = operation;
    if (!isCondition && !(op === "modify" && needsOrder(operation))) return operation;
    const [entry, kind] = [await transaction.get(uuid), rights.kindNamed(operation.kind)];
    if (!entry || !kind || kindOf(entry, rights.layout) !== kind || !rights.mayRead(entry.attributes)) return operation;
    if (!isCondition && !rights.mayWrite(entry.attributes)) return operation;
    const changes = new Map(Object.entries(operation.changes));
    for (const [stored, change] of changes) {
      const attribute = kind.byStored.get(stored);
      const fields = attribute && fieldsOf(entry, attribute);
      if (!attribute || !fields || !isAssignment(change)) continue;
      if (isCondition) {
        if (await this.#hasLaterWrite(fields)) changes.delete(stored);
      } else if (change.merge === fields.merge) {
        const rest = await this.#reduceChange(entry, attribute, change).catch((error: unknown) => {
          throw rejectionOf(error, uuid, { stored }) ?? error;
        });
        if (rest) changes.set(stored, rest);
        else changes.delete(stored);
      }
    }
    return changes.size > 0 || isCondition ? { ...operation, changes: Object.fromEntries(changes) } : undefined;
  }

  /** Returns whether the value that a condition has tested is gone, because a later transaction has arrived first. */
  async #hasLaterWrite(fields: FieldName): Promise<boolean> {
    for (const stored of await lastWritesOf(this.context.transaction, fields))
      if ((await this.#orderOf(stored)) === "later") return true;
    return false;
  }

  async #reduceChange(entry: Entry, attribute: EntryAttribute, whole: Assignment): Promise<Assignment | undefined> {
    const skipped = new Set<string>();
    for (const { change, key, now } of splitFields(whole, acceptedOf(entry, attribute))) {
      const field = { uuid: entry.uuid, attribute: attribute.stored, merge: change.merge, key };
      const [name, found] = [JSON.stringify(field), compareChange(change, now, attribute)];
      let decision = this.#decisions.get(name);
      if (decision === undefined) {
        const [stored] = await lastWritesOf(this.context.transaction, field);
        const order = await this.#orderOf(stored);
        decision = { order, isSkipped: isReplaced(order, found) };
        this.#decisions.set(name, decision);
        this.isEarly ||= order === "earlier" && found === "own" && change.merge !== "set";
      }
      if (decision.isSkipped) skipped.add(key);
      if (isInDoubt(decision.order, found)) this.doubts.push(field);
    }
    return withoutFields(whole, skipped);
  }

  async #orderOf(stored: FieldWrite | undefined): Promise<Order> {
    const { isOwnChange, resend, transaction } = this.context;
    const order = orderOf(stored, resend, transaction.changeId);
    // The numbers of a client's transactions prove their order, whatever the clocks and the tokens say.
    return stored && order !== "earlier" && (await isOwnChange(stored.changeId)) ? "earlier" : order;
  }
}
