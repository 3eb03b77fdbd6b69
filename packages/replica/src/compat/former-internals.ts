import type { Replica } from "../api/replica.js";
import { mixedReleasesError } from "../internals/internals-of.js";
import { RELEASE } from "../runtime/release.js";

/** The properties that `createSync`, `createApi`, `serve` and `inspect` read first, up to version 0.7. */
const FORMER_INTERNALS = ["domainRules", "memberLinks", "queries"];

const reject = (): never => {
  throw mixedReleasesError(RELEASE, "0.7 or earlier");
};

/** Makes the functions of earlier releases fail with the cause, instead of with a `TypeError`. */
export const rejectFormerInternals = (replica: Replica): Replica =>
  Object.defineProperties(replica, Object.fromEntries(FORMER_INTERNALS.map((name) => [name, { get: reject }])));
