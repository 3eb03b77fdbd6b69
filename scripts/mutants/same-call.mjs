/**
 * The mutants of the test that makes the same call through every interface, in the format of `promises.mjs`. Only a
 * rare call reveals each of these faults, so they check that the fixed seeds draw such calls. `seed` is one that
 * detects the fault. Choose it again after a change to the generator.
 */

const faults = [
  {
    name: "the client does not normalize a removed element",
    seed: 16,
    file: "packages/client/src/change/prediction.ts",
    find: "for (const element of remove)",
    replace: "for (const element of operation.remove)",
  },
  {
    name: "HTTP does not rename the attributes in seen",
    // Too few seeds send a renamed attribute in `seen`.
    suite: "packages/http-api/src/routes/declared-names.test.ts",
    test: "seen and ifValues accept either name",
    file: "packages/http-api/src/entry/write-entry.ts",
    find: "? rename(operation.seen) :",
    replace: "? operation.seen :",
  },
  {
    name: "lte is ignored next to gte",
    seed: 20,
    file: "packages/replica/src/query/matching.ts",
    find: "(lte === undefined ||",
    replace: "(lte === undefined || gte !== undefined ||",
  },
];

export const mutants = faults.map(({ seed, ...fault }) => ({
  promise: "same-call",
  suite: "packages/concordat/test/same-call/same-call.test.ts",
  test: "every interface agrees with the model of the manual, and with the last release",
  env: seed && { CONCORDAT_SAME_CALL_SEED: String(seed) },
  ...fault,
}));
