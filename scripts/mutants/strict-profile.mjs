/**
 * Planted faults in the client, the route, sites and retention, which the strict profile of the whole-application test
 * must detect. Run them with `npm run campaign mutants -- strict-profile`.
 */

const CLIENT = "packages/client/src";
const ROUTE = "packages/sync/src";
const REPLICA = "packages/replica/src";

/**
 * A change of the product can change a seed's history, so these seeds are tried if a mutant survives its own seed. The
 * release check runs them without a mutant. The report names the seed that has failed.
 */
const FALLBACK_SEEDS = Array.from({ length: 30 }, (_, at) => at + 1);

const faults = [
  {
    name: "the client keeps confirmed transactions for only five days",
    seed: 24,
    file: `${CLIENT}/outbox/expiry.ts`,
    find: "KEEP_MICROS = 6 *",
    replace: "KEEP_MICROS = 5 *",
  },
  {
    name: "the client reports an applied transaction as certainly rejected",
    seed: 70,
    file: `${CLIENT}/outbox/states.ts`,
    find: "attempts > 0 || former !== undefined",
    replace: "former !== undefined",
  },
  {
    name: "a rejection takes along every transaction that overwrites one of its values",
    seed: 13,
    file: `${CLIENT}/outbox/dependencies.ts`,
    find: "isFurtherEdit || movesBack",
    replace: "true",
  },
  {
    name: "the route does not report a gap",
    seed: 10,
    file: `${ROUTE}/exactly-once/gaps/gaps.ts`,
    find: "first < floor",
    replace: "false",
  },
  {
    name: "the route forgets a client's earlier increments",
    seed: 8,
    file: `${ROUTE}/write/running-total.ts`,
    find: "known.total + amountOf(operation)",
    replace: "amountOf(operation)",
  },
  {
    name: "the route does not mark a resent creation",
    seed: 12,
    file: `${ROUTE}/write/apply-operations.ts`,
    find: 'op === "create" && (context.write.isRetry || context.write.isRepeat)',
    replace: "false",
  },
  {
    name: "a site's new copy omits its unsent changes to existing entries",
    seed: 2,
    file: `${REPLICA}/replacement/site-changes.ts`,
    find: "held && merged === held",
    replace: "held",
  },
  {
    name: "retention deletes a young entry that refers to a due entry",
    seed: 14,
    file: `${REPLICA}/retention/deletion-order.ts`,
    find: "isDue(entry, active.limits)",
    replace: "true",
  },
  {
    name: "retention deletes an entry to which a remaining entry refers",
    seed: 14,
    file: `${REPLICA}/retention/deletion-order.ts`,
    find: "family.referrers.length === 0",
    replace: "true",
  },
  {
    name: "the route reports a gap whenever it is behind",
    seed: 1,
    areas: "fixed",
    file: "packages/sync/src/exactly-once/gaps/gaps.ts",
    find: "if (missing.length > 0) await this.#report(0, 0, missing);",
    replace: "await this.#report(0, 0, [this.request.token]);",
  },
  {
    name: "a hub applies a forbidden write instead of holding it",
    seed: 1,
    areas: "fixed",
    file: `${REPLICA}/replication/site/from-site.ts`,
    find: "!(await permissions.allows(held, merged))",
    replace: "false",
  },
  {
    name: "retention ignores an absent hub",
    seed: 2,
    areas: "fixed",
    file: `${REPLICA}/retention/rule-survey.ts`,
    find: "Math.min(timeMs, ...suppliers.map(({ currentAtMs }) => currentAtMs))",
    replace: "timeMs",
  },
];

export const mutants = faults.map(({ areas = "moving", seed, ...fault }) => ({
  ...fault,
  promise: "a transaction takes effect once, or a person is told",
  suite: "apps/whole-application/src/strict-profile.test.ts",
  test: "the strict profile passes its seeds",
  env: { CONCORDAT_STRICT_AREAS: areas, CONCORDAT_STRICT_SEEDS: [...new Set([seed, ...FALLBACK_SEEDS])].join() },
}));
