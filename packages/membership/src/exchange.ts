import { Buffer } from "node:buffer";
import { STATEMENTS_MAX } from "./limits.js";
import { type Membership, withStatements } from "./membership.js";
import { memoized } from "./memoized.js";
import type { Statement } from "./statement.js";
import { readStatement, statementId } from "./statement-bytes.js";

/** The size of a statement ID on the wire, in bytes. */
const ID_BYTES = 16;

/** Returns the IDs of all known statements, concatenated in ascending order, to announce to a partner. */
export const announcedStatements = ({ statements }: Membership): Uint8Array => announcedIds(statements.values());

/** Returns the IDs of the given statements, concatenated in ascending order. */
export const announcedIds = (statements: Iterable<Statement>): Uint8Array => {
  const ids = Array.from(statements, ({ id }) => id).sort();
  return Uint8Array.from(Buffer.from(ids.join(""), "hex"));
};

/**
 * Returns the encoded statements that are missing from a partner's `announced` IDs, and that `mayLearn` allows the
 * partner to receive.
 */
export const lackingStatements = (
  { statements }: Membership,
  announced: Uint8Array,
  mayLearn: (statement: Statement) => boolean = () => true,
): readonly Uint8Array[] => lackingOf(statements.values(), announced, mayLearn);

/** Like `lackingStatements`, but considers only the given statements. */
export const lackingOf = (
  statements: Iterable<Statement>,
  announced: Uint8Array,
  mayLearn: (statement: Statement) => boolean,
): readonly Uint8Array[] => {
  const text = Buffer.from(announced).toString("hex");
  const known = new Set(
    Array.from({ length: announced.length / ID_BYTES }, (_, at) => text.slice(at * 32, at * 32 + 32)),
  );
  return [...statements].filter((one) => !known.has(one.id) && mayLearn(one)).map(({ bytes }) => bytes);
};

/**
 * Verifies the statements that a partner has sent, and returns the updated membership. Returns the same object if
 * nothing is new.
 *
 * @throws MembershipError `statement_malformed`, `statement_signature`. In that case, no statement is applied.
 */
export const takeStatements = (membership: Membership, sent: readonly Uint8Array[]): Membership =>
  withStatements(membership, readUnknown(membership, sent.slice(0, STATEMENTS_MAX)));

/** Decodes and verifies the statements that are not yet in `membership`. Known statements are skipped. */
export const readUnknown = (membership: Membership, sent: readonly Uint8Array[]): readonly Statement[] => {
  const known = knownIds(membership);
  return sent.filter((bytes) => !known.has(statementId(bytes))).map(readStatement);
};

const knownIds = memoized(({ statements }: Membership) => new Set(Array.from(statements.values(), ({ id }) => id)));
