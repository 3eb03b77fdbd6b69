export const HTTP_LIMITS = {
  /** The limit is four times the largest entry, because base64 and escapes make JSON larger than the stored record. */
  bodyBytesMax: 16 * 1024 * 1024,
  /**
   * The maximum number of arrays and objects in a body. Each takes about fifty bytes of memory, but as few as two bytes
   * in the body. A single value may contain 262,144 arrays and objects.
   */
  bodyContainersMax: 524_288,
  /** A larger body waits for its turn. */
  smallBodyBytesMax: 64 * 1024,
  /** The number of large bodies that a process holds at once. */
  largeBodiesMax: 4,
  /** The total size of the large bodies that have been parsed, and not yet answered. One body may have it all. */
  parsedBytesMax: 16 * 1024 * 1024,
  /** The progress that a large body must make within `bodyIdleMsMax`. It corresponds to about 13 kbit/s. */
  bodyProgressBytesMin: 16 * 1024,
  /** A large body is rejected if it makes no progress for this long, so that a stalled upload frees its place. */
  bodyIdleMsMax: 10_000,
  /** The default number of seconds that a request waits for the write identified by its consistency token. */
  waitDefaultS: 10,
  waitMaxS: 60,
  operationsMax: 10_000,
  /** The maximum number of UUIDs per request, chosen so that they fit in a URL. */
  uuidsMax: 200,
  pageEntriesMax: 10_000,
  pageEntriesDefault: 100,
  pageConflictsMax: 1_000,
  /** The maximum number of groups in a totals query. The limit is far above what a person would read. */
  groupsMax: 10_000,
  /** The maximum number of attributes by which totals are grouped. */
  groupingsMax: 8,
  pageTransactionsMax: 1_000,
  /** The maximum total number of changes on one page of the history, across all of its transactions. */
  pageChangesMax: 20_000,
  /** The number of entries whose changes are listed for each transaction in the history. */
  transactionEntriesDefault: 20,
  /** A page ends early after this many UTF-16 code units of JSON, so that pages of large entries fit into memory. */
  pageCharactersMax: 8 * 1024 * 1024,
  /** A page of the history or of conflicts ends early once its values reach roughly this size. */
  pageValueBytesMax: 4 * 1024 * 1024,
  /** The interval is well below 30 s, which is the shortest idle timeout that proxies use. */
  heartbeatIntervalMs: 15_000,
} as const;
