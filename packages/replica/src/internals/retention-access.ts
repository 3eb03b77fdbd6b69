import type { Replica } from "../api/replica.js";
import { ReplicaError } from "../api/replica-error.js";
import type { ArchiveRow } from "../api/retention.js";
import type { FilterCondition } from "../filter/filter-condition.js";
import { checkCondition } from "../filter/resolve-filter.js";
import { typesOf, undatedRow } from "../retention/archive-row.js";
import { type GivenRules, parseRules } from "../retention/parsed-rule.js";
import { listEntries } from "./entry-list.js";
import { internalsOf } from "./internals-of.js";

/**
 * Checks the retention rules for the kinds that are already declared.
 *
 * @throws ReplicaError `invalid_argument`.
 * @internal
 */
export const checkRetention = (replica: Replica, rules: GivenRules): void =>
  internalsOf(replica).retention.expectValid(parseRules(rules), true);

/**
 * Replaces the retention rules. A rule that does not fit the schema is reported in the status.
 *
 * @internal
 */
export const setRetention = (replica: Replica, rules: GivenRules): void =>
  internalsOf(replica).retention.set(parseRules(rules));

interface LiveRows extends Pick<ArchiveRow, "types"> {
  readonly pages: AsyncIterable<readonly Omit<ArchiveRow, "date">[]>;
}

const PAGE = { limit: 1_000, bytesMax: 16 * 1024 * 1024 };

/**
 * Reads the live entries of a kind in the form that an archive receives. Each page is read from its own snapshot.
 *
 * @throws ReplicaError `invalid_argument` if the kind is not declared.
 * @internal
 */
export const liveRows = (replica: Replica, kind: string, condition?: FilterCondition): LiveRows => {
  const { queries } = internalsOf(replica);
  const { constraints } = queries;
  const declared = constraints.declared.byName.get(kind);
  if (declared === undefined)
    throw new ReplicaError(
      "invalid_argument",
      `The kind ${JSON.stringify(kind)} is not declared. Check its name, or declare its attributes with \`concordat schema set\`.`,
    );
  if (condition) checkCondition(condition, constraints, declared);
  const pages = async function* (): LiveRows["pages"] {
    let after: string | undefined;
    do {
      const { entries, next } = await listEntries(replica, { ...PAGE, kind, condition, after });
      yield entries.map((entry) => undatedRow(entry, declared));
      after = next?.cursor;
    } while (after !== undefined);
    // A query cannot notice every missing row, and an export must not be silently incomplete.
    await queries.current(async ({ store }) => store.integrity?.check());
  };
  return { types: typesOf(declared), pages: pages() };
};
