import { createHash } from "node:crypto";
import { STATEMENTS_MAX } from "./limits.js";
import type { MemberKey } from "./member-key.js";
import { sitesIn } from "./sites.js";
import { type Roots, type Standing, standingIn } from "./standing.js";
import { type Profile, ROLES, type Statement, type StatementContent } from "./statement.js";

/** A cluster's founder and all statements that its members have signed. The object is immutable. */
export interface Membership {
  readonly founder: MemberKey;
  /**
   * The members that this node's operator has approved as administrators after the cluster lost all of its
   * administrators, in ascending order. The approval is not recorded in a signed statement, so it applies only on this
   * node.
   */
  readonly recognized: readonly MemberKey[];
  /** The statements, with at most one per author, subject and kind. */
  readonly statements: ReadonlyMap<string, Statement>;
  /**
   * The SHA-256 of the statement IDs in ascending order, as 64 hex digits. Two nodes with the same statements have the
   * same digest.
   */
  readonly digest: string;
}

const membershipOf = ({ founder, recognized }: Roots, statements: ReadonlyMap<string, Statement>): Membership => ({
  founder,
  recognized,
  statements,
  digest: createHash("sha256").update(statementIds(statements).join(), "latin1").digest("hex"),
});

/** Returns the IDs of the statements in ascending order. */
export const statementIds = (statements: ReadonlyMap<string, Statement>): readonly string[] =>
  [...statements.values()].map(({ id }) => id).sort();

/** Creates a membership whose only member is the founder. */
export const foundMembership = (founder: MemberKey, recognized: readonly MemberKey[] = []): Membership =>
  membershipOf({ founder, recognized }, new Map());

/** Returns a membership in which `key` is an administrator, on this node only. */
export const recognizeAdministrator = (membership: Membership, key: MemberKey): Membership => {
  const recognized = [...new Set([...membership.recognized, key])].sort();
  return membershipOf({ ...membership, recognized }, ofUse({ ...membership, recognized }, membership.statements));
};

/**
 * Returns whether an operator may recognise `key` as an administrator. The key must have been admitted as a full node.
 * A removed key qualifies only if all of its removals were signed by locally recognised administrators.
 */
export const mayRecognize = (membership: Membership, key: MemberKey): boolean => {
  const { founder, statements } = membership;
  const standing = standingIn(membership, statements.values());
  return (
    standing.everAdmitted.has(key) &&
    !sitesIn(statements.values(), standing).has(key) &&
    !standingIn({ founder, recognized: [] }, statements.values()).removals.has(key)
  );
};

/**
 * Returns the membership with the given statements added, or the same object if nothing is new.
 *
 * The order of arrival does not matter. A statement whose author is not yet known to be a member is dropped. It can be
 * accepted later, when a partner sends it again.
 */
export const withStatements = (membership: Membership, arrived: Iterable<Statement>): Membership => {
  const news = [...arrived].filter((statement) => isNews(statement, membership));
  if (news.length === 0) return membership;
  const merged = new Map(membership.statements);
  for (const statement of news) {
    const place = placeOf(statement.content);
    const known = merged.get(place);
    // The limit applies only to admission and rights statements, so that a removal is never dropped.
    const admits = statement.content.kind === "admission" || statement.content.kind === "rights";
    if (known === undefined && admits && merged.size >= STATEMENTS_MAX) continue;
    if (known === undefined || replaces(statement, known)) merged.set(place, statement);
  }
  const left = ofUse(membership, merged);
  return isSame(left, membership.statements) ? membership : membershipOf(membership, left);
};

/** Returns a member's latest profile. */
export const profileOf = ({ statements }: Membership, key: MemberKey): Statement<Profile> | undefined =>
  statements.get(`profile ${key}`) as Statement<Profile> | undefined;

const placeOf = (content: StatementContent): string =>
  content.kind === "profile" ? `profile ${content.author}` : `${content.kind} ${content.author} ${content.subject}`;

const isNews = (statement: Statement, { statements }: Membership): boolean => {
  const known = statements.get(placeOf(statement.content));
  return known === undefined || replaces(statement, known);
};

/**
 * Returns whether `arrived` replaces `known` for the same author, subject and kind. The winner does not depend on the
 * order of arrival.
 */
const replaces = (arrived: Statement, known: Statement): boolean => {
  const difference = rank(arrived.content) - rank(known.content);
  return difference === 0 ? arrived.id > known.id : difference > 0;
};

const rank = (content: StatementContent): number => {
  switch (content.kind) {
    case "admission":
      return ROLES.indexOf(content.role);
    case "profile":
    case "rights":
      return content.serial;
    case "removal":
      // The removal with the shorter `stays` list wins. Members that are missing from the winning list must be
      // readmitted.
      return -content.stays.size;
  }
};

const ofUse = (roots: Roots, statements: ReadonlyMap<string, Statement>): ReadonlyMap<string, Statement> => {
  const standing = standingIn(roots, statements.values());
  return new Map([...statements].filter(([, { content }]) => isOfUse(content, standing)));
};

const isOfUse = (content: StatementContent, standing: Standing): boolean => {
  const { author } = content;
  switch (content.kind) {
    case "admission":
    case "rights":
      return standing.everAdministrators.has(author);
    case "profile":
      return standing.everAdmitted.has(author) && !standing.removals.has(author);
    case "removal":
      return standing.removals.get(content.subject)?.includes(content) ?? false;
  }
};

const isSame = (a: ReadonlyMap<string, Statement>, b: ReadonlyMap<string, Statement>): boolean =>
  a.size === b.size && [...a].every(([place, { id }]) => b.get(place)?.id === id);
