import type { Party } from "../world/party.js";
import type { RunContext } from "../world/run-context.js";

/** Sometimes arranges for the party to crash during one of its next `commits` commits. Call `recover` afterwards. */
export const maybePlanCrash = (run: RunContext, party: Party, commits: number): void => {
  if (run.uses("crash", 0.07))
    party.planCrash({ commitsBefore: run.chance.below(commits), isDurable: run.chance.is(0.5) });
};
