import * as fc from "fast-check";

/**
 * Property tests always generate the same cases, so that a new failure is caused by the latest change. `FC_SEED=random`
 * explores other cases, and `FC_SEED=7` replays one seed. `FC_PATH=42` starts at the case that a failure names as its
 * `path`.
 *
 * A property that does not set its own number of runs uses `CONCORDAT_PROPERTY_RUNS`, which defaults to 100. `npm run
 * campaign properties` uses more.
 */
const { FC_SEED = "1", FC_PATH, CONCORDAT_PROPERTY_RUNS = "100", CONCORDAT_FIRST_FAILURE } = process.env;
const seed = FC_SEED === "random" ? undefined : { seed: Number(FC_SEED) };

fc.configureGlobal({
  ...seed,
  ...(FC_PATH && { path: FC_PATH }),
  numRuns: Number(CONCORDAT_PROPERTY_RUNS),
  // A mutant only has to make the test fail, so skip shrinking the counterexample.
  endOnFailure: CONCORDAT_FIRST_FAILURE !== undefined,
});
// Include the failed assertion in the message, because reports omit the cause of an error.
fc.installGlobalPlugin(fc.defaultReporter({ includeErrorInReport: true }));
