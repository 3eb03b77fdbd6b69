import { ALL_KINDS } from "../schedule/fault-profile.js";

/**
 * The names under which faults are counted when they are triggered. Broken connections are counted as `cut`, and
 * `crash` counts crashes of every type.
 */
export const FAULTS_SEEN: readonly string[] = [
  ...ALL_KINDS.filter((kind) => kind !== "connection-cut"),
  "cut",
  "crash",
].sort();
