import type { SharedReplicaOptions } from "./shared-options.js";

/**
 * Returns the options that apply after another call of `sharedReplica` for the same directory.
 *
 * During development and in tests, the call comes from an edited module, so it replaces the schema. In production, the
 * call comes from another module, so the earlier module keeps the declarations that the call omits.
 */
export const withLaterOptions = (earlier: SharedReplicaOptions, later: SharedReplicaOptions): SharedReplicaOptions => {
  if (["development", "test"].includes(process.env.NODE_ENV ?? "")) return later;
  const unnamed = later.unnamed ?? earlier.unnamed;
  return {
    ...later,
    backup: later.backup ?? earlier.backup,
    ...(earlier.kinds && { kinds: { ...earlier.kinds, ...later.kinds } }),
    ...(earlier.attributes && { attributes: { ...earlier.attributes, ...later.attributes } }),
    ...(unnamed !== undefined && { unnamed }),
  };
};
