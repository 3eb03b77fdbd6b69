import fc from "fast-check";

/**
 * Random tests always draw the same cases, so a failure is due to the latest change. `FC_SEED=random` explores other
 * cases, and `FC_SEED=7` repeats those of one seed (`docs/internals/testing.md`).
 *
 * A property that sets no number of its own draws 100 cases, or `CONCORDAT_PROPERTY_RUNS`: `npm run test:long` draws
 * more.
 */
const { FC_SEED = "1", CONCORDAT_PROPERTY_RUNS = "100", CONCORDAT_FIRST_FAILURE } = process.env;
const seed = FC_SEED === "random" ? undefined : { seed: Number(FC_SEED) };

fc.configureGlobal({
  ...seed,
  numRuns: Number(CONCORDAT_PROPERTY_RUNS),
  // Include the counterexample in the message, because reports omit the cause of an error.
  includeErrorInReport: true,
  // Mutants only have to fail: no search for a small counterexample.
  endOnFailure: CONCORDAT_FIRST_FAILURE !== undefined,
});
