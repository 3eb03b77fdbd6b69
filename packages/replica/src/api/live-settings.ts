/** Settings that `Replica.adjust` changes at run time; durations in milliseconds. */
export interface LiveSettings {
  /** The interval of pulls in addition to notifications; defaults to 15,000. */
  readonly pollIntervalMs: number;
  /** Refuses changes further ahead of the local clock; defaults to 300,000. */
  readonly clockSkewMaxMs: number;
  /**
   * How long deletions and removal marks are kept. A partner that returns later pulls everything once. Defaults to
   * 604,800,000 (7 days).
   */
  readonly changelogMaxAgeMs: number;
  /** Refuses local writes with `read_only`; replication continues. Defaults to false. */
  readonly readOnly: boolean;
  /** Where there are sites that are no partners: the attribute with the area of an entry, which `put` then keeps. */
  readonly area?: string | undefined;
  /** How long a site waits for its whole node before it takes a copy from another partner; defaults to 600,000. */
  readonly switchAfterMs?: number | undefined;
}

export const LIVE_DEFAULTS = {
  pollIntervalMs: 15_000,
  clockSkewMaxMs: 300_000,
  changelogMaxAgeMs: 604_800_000,
  readOnly: false,
  area: undefined,
  switchAfterMs: 600_000,
};

export type LiveChanges = { readonly [Name in keyof LiveSettings]?: LiveSettings[Name] | undefined };

/** Settings that are left out or undefined stay. Pure. */
export const adjusted = (before: LiveSettings, changes: LiveChanges): LiveSettings => ({
  ...before,
  ...Object.fromEntries(Object.entries(changes).filter(([, value]) => value !== undefined)),
});
