/**
 * The settings shared by all nodes. Some durations are shorter than the defaults, so that a run reaches states that
 * would otherwise take days.
 */
export const SETTINGS = {
  /** Applies only in the runs that compare. */
  comparisonIntervalMs: 4_000,
  pollIntervalMs: 5_000,
  clockSkewMaxMs: 20_000,
  switchAfterMs: 4_000,
  /** Applies only to runs with a faulty site. */
  siteWriterQuota: 60,
  chunkBytesMax: 256 * 1024,
  deadlines: { handshakeMs: 10_000, frameMs: 30_000, idleMs: 90_000 },
  /**
   * The maximum number of frames queued in one direction: the send window, plus a final message that is not awaited.
   */
  framesWaitingMax: 6,
  /** How long a process keeps running after its disk has failed, and how long it then stays down. */
  failedDiskMs: [20, 500],
} as const;
