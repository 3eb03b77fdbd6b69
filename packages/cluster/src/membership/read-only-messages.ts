/**
 * The error messages for writes that a node rejects because of its membership status. No local setting can make such a
 * node writable.
 */
export const READ_ONLY_MESSAGES = {
  reader: "This node joined its cluster with a read-only invitation. Send the write to another node.",
  removed:
    "This site is no longer a member of its cluster, so it rejects all writes. To write here again, join the cluster with a new invitation.",
  retiring: "This site is being retired, so it rejects all writes. Send the write to another node.",
} as const;
