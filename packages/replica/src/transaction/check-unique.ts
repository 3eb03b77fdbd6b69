import type { EntryState, Uuid } from "@concordat/crdt";
import { nameInKind } from "../api/entry-kinds.js";
import { ReplicaError } from "../api/replica-error.js";
import { CHANGED } from "../batch/change-flags.js";
import { declareStep, runStep } from "../batch/commit-step.js";
import { ruledAttribute } from "../constraint/constraints.js";
import { mayBeLostValue } from "../constraint/lost-claims.js";
import { type ValueKey, type VisibleValue, valueKeyOf } from "../constraint/ruled-values.js";
import { otherSpellingsOf } from "../constraint/unique-index.js";
import { allows, expectAllowed } from "../database/damage-state.js";
import { inTurns } from "../runtime/in-turns.js";
import { type Problems, runEntryStep } from "./entry-steps.js";
import type { EntryTransaction } from "./entry-transaction.js";
import { type ForcedMove, forcedMovesOf } from "./forced-moves.js";

/** A unique value that a transaction assigns to an entry. */
interface NewClaim {
  readonly uuid: Uuid;
  readonly value: VisibleValue;
  readonly key: ValueKey;
  /** The index keys for the value's alternative spellings. */
  readonly spellings: readonly ValueKey[];
  /** Set if the entry claims the unique value only because it is moving to another area together with this ancestor. */
  readonly ancestor?: Uuid | undefined;
}

const CLAIMS = declareStep({ name: "unique values", concerns: CHANGED.unique });
const FORCED_MOVES = declareStep({ name: "unique values of followers", concerns: CHANGED.area });

/**
 * Checks the unique values in the state that results after the children of moved entries have also moved. Returns the
 * children that have to move.
 */
export const checkUnique = async (transaction: EntryTransaction, problems: Problems): Promise<readonly Uuid[]> => {
  const { batch, lost, settled, written } = transaction;
  const { claims } = batch;
  const { index, store } = batch.database;
  if (claims === undefined) return [];
  let moves: readonly ForcedMove[] = [];
  const findMoves = async (): Promise<void> => {
    moves = await forcedMovesOf(transaction);
  };
  const finding = runStep(FORCED_MOVES, transaction.changes.all, () => moves.length, findMoves);
  if (finding) await finding;
  for (const { before, after } of moves) batch.budget?.addWritten(before, undefined, after);
  const claimed: NewClaim[] = [];
  const sought: ValueKey[] = [];
  const isLost = (uuid: Uuid, { attribute, bytes }: VisibleValue): boolean | undefined =>
    lost.get(uuid)?.has(valueKeyOf({ attribute: ruledAttribute(attribute, index.constraints).name, bytes }));
  const claim = (uuid: Uuid, before: EntryState | undefined, after: EntryState | undefined, ancestor?: Uuid): void => {
    for (const [key, value] of claims.replace(uuid, before, after)) {
      if (isLost(uuid, value) || settled.has(uuid)) continue;
      const spellings = otherSpellingsOf(value);
      claimed.push({ uuid, value, ancestor, key, spellings });
      sought.push(...spellings);
    }
  };
  const claiming = runEntryStep(
    CLAIMS,
    transaction,
    () => claims.changeCount,
    (uuids) => inTurns(store, uuids, (uuid) => claim(uuid, batch.visible(uuid), written.get(uuid))),
  );
  if (claiming) await claiming;
  if (claimed.length + moves.length === 0) return [];
  if (moves.length > 0)
    await inTurns(store, moves, ({ uuid, before, after, ancestor }) => claim(uuid, before, after, ancestor));
  // Release these claims, because each move claims its unique values again when it is written.
  const releaseMoves = (): void => {
    for (const { uuid, before, after } of moves) claims.replace(uuid, after, before);
  };
  try {
    await claims.load(store, sought);
    const isListable = allows(batch.database, "list");
    await inTurns(store, claimed, ({ ancestor, key, spellings, uuid, value }) => {
      if (!isListable && [key, ...spellings].some((one) => mayBeLostValue(batch.database, one)))
        expectAllowed(batch.database, "list");
      let other = claims.otherClaimant(key, uuid);
      for (const spelling of spellings) other ??= claims.otherClaimant(spelling, uuid);
      // If the entry had to move with its parent, it might not claim this value any more.
      if (other === undefined || !claims.claimants(key).has(uuid)) return;
      const error = uniqueViolation(transaction, uuid, value, other);
      problems.add(ancestor ?? uuid, ancestor ? ofForcedMove(error, ancestor, uuid) : error, other);
    });
  } catch (error) {
    releaseMoves();
    releaseClaims(transaction);
    throw error;
  }
  releaseMoves();
  return moves.map(({ uuid }) => uuid);
};

const ofForcedMove = ({ code, message }: ReplicaError, ancestor: Uuid, entry: Uuid): ReplicaError =>
  new ReplicaError(code, `Cannot move entry ${ancestor}, because entry ${entry} would move with it. ${message}`, {
    entry,
  });

/** Returns the error for an entry whose new unique value already belongs to the entry `other`. */
export const uniqueViolation = (
  transaction: EntryTransaction,
  uuid: Uuid,
  { attribute }: VisibleValue,
  other: Uuid,
): ReplicaError => {
  const { name, uniqueWith } = ruledAttribute(attribute, transaction.constraints);
  const subject = describeAttribute(transaction, uuid, name);
  const others = uniqueWith?.map((part) => JSON.stringify(part)).join(" and ");
  const message = others
    ? `The ${subject} must be unique together with ${others}, but entry ${other} already has the same values. Use other values, or change that entry first.`
    : `The ${subject} must be unique, but entry ${other} already has the same value. Use another value, or change that entry first.`;
  return new ReplicaError("unique_violation", message, {
    entry: uuid,
    attribute: nameInKind(transaction.writers.get(uuid), name),
  });
};

/** Describes an attribute for an error message, using the name that the entry's last writer used. */
const describeAttribute = ({ writers }: EntryTransaction, uuid: Uuid, attribute: string): string =>
  `attribute ${JSON.stringify(nameInKind(writers.get(uuid), attribute))} of entry ${uuid}`;

/** Undoes a transaction's claims to unique values, because other transactions share the batch. */
export const releaseClaims = ({ batch, written }: EntryTransaction): void => {
  for (const [uuid, state] of written) batch.claims?.replace(uuid, state, batch.visible(uuid));
};
