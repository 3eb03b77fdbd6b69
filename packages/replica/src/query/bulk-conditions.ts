import { ReplicaError } from "../api/replica-error.js";
import type { ParsedQuery } from "./parsed-query.js";
import { nestedIn, type ParsedWhere } from "./parsed-where.js";
import { countReference, type TargetFinder } from "./resolve-references.js";

/**
 * Rejects the conditions that can select more entries than their author means. A query only shows such entries, but a
 * bulk write or a retention rule would change or delete them.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const expectBulkConditions = (finder: TargetFinder, query: ParsedQuery, counted = { references: 0 }): void => {
  const check = ({ tests }: ParsedWhere, object: string | undefined): void => {
    for (const test of tests) {
      if (test.kind === "reference" && test.referrers)
        throw unsafe(
          test.attribute,
          "a site or a device may lack the referring entries, and another node may be writing one",
        );
      if (object !== undefined && (test.kind === "none-of" || (test.kind === "present" && !test.isPresent)))
        throw unsafe(
          `${object}.${test.attribute}`,
          '"ne" and "present: false" would match every entry if that name were misspelled',
        );
      if (test.kind === "reference") {
        countReference(counted);
        expectBulkConditions(finder, finder.targetQuery(test, query.of), counted);
      }
      for (const inner of nestedIn(test)) check(inner, object ?? (test.kind === "inside" ? test.attribute : undefined));
    }
  };
  check(query, undefined);
};

const unsafe = (name: string, reason: string): ReplicaError =>
  new ReplicaError(
    "invalid_argument",
    `Cannot select the entries to change or delete by ${JSON.stringify(name)}, because ${reason}. Query the entries, and write them by their UUIDs.`,
  );
