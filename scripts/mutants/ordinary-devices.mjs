/**
 * The mutants of the rules for ordinary devices, in the format of `promises.mjs`. Each removes one rule, and the
 * ordinary profile of the outbox's model must detect them all. `seed` is a seed that detects the mutant.
 * If the profile changes, the test continues with the other seeds up to 2,000.
 */

const CLIENT = "packages/client/src";
const SYNC = "packages/sync/src";

const faults = [
  {
    name: "a callback sees what arrives while it waits",
    seed: 2,
    file: `${CLIENT}/write/local-writer.ts`,
    find: "const draft = this.#newDraft(view.entries, view);",
    replace: "const draft = this.#newDraft(this.context.visible, view);",
  },
  {
    name: "an amendment is spread over several transactions",
    seed: 10,
    file: `${CLIENT}/outbox/retry-steps.ts`,
    find: "(amended.has(at) ? at : [])",
    replace: "[]",
  },
  {
    name: "an unanswered write outlives the rejected creation that it uses",
    seed: 112,
    file: `${CLIENT}/outbox/dependencies.ts`,
    find: '"confirmed" in one && one.confirmed ? []',
    replace: '"attempts" in one && one.attempts > 0 ? []',
  },
  {
    name: "a late request applies a rejected transaction",
    seed: 35,
    file: `${SYNC}/exactly-once/transaction-executor.ts`,
    find: "await this.receipts.readRefusal(transaction)",
    replace: "undefined",
  },
  {
    name: "a late request applies a rejected upload",
    seed: 219,
    file: `${SYNC}/files/write-file.ts`,
    find: "await expectUnrejected(transaction, rights.user, asked);",
    replace: "",
  },
  {
    name: "a retry folds a correction into the creation of a saved entry",
    seed: 141,
    file: `${CLIENT}/write/local-writer.ts`,
    find: "view.entries.get(uuid) || visible.get(uuid)",
    replace: "false",
  },
  {
    name: "a newer page returns its default for a withheld value",
    seed: 3,
    file: `${SYNC}/parts/encode-entry.ts`,
    find: "withheld: describeWithheld(entry, kind, areaAttribute, attributes),",
    replace: "",
  },
  {
    name: "an older server strips a new member",
    seed: 75,
    file: `${SYNC}/write/known-members.ts`,
    find: "if (unknown === undefined) return;",
    replace: "if (unknown === undefined || change.stripped) return;",
  },
];

const FALLBACK_SEEDS = Array.from({ length: 2_000 }, (_, at) => at + 1);

export const mutants = faults.map(({ seed, ...fault }) => ({
  ...fault,
  promise: "ordinary devices store no wrong data",
  suite: "packages/sync/src/scenario/ordinary-devices.test.ts",
  test: "the ordinary profile passes its seeds",
  env: { CONCORDAT_ORDINARY_SEEDS: [...new Set([seed, ...FALLBACK_SEEDS])].join() },
}));
