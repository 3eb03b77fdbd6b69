import { CONDITION_KINDS, type ConditionKind } from "@concordat/http-api/json";

const degrading = (meaning: string): ConditionKind => ({ meaning, degrades: true });
const noteworthy = (meaning: string): ConditionKind => ({ meaning, degrades: false });

/** The kinds of finding that only `doctor` reports. The kinds that a running node reports are in `CONDITION_KINDS`. */
const OF_FILES = {
  "config-unreadable": degrading("No command works without the configuration file."),
  "config-open": degrading("Other users can change the configuration, including the list of partners."),
  "config-not-loaded": noteworthy("The node is still running with an earlier version of the configuration file."),
  "no-partners": noteworthy("No other node has a copy of this node's data, so a disk failure would lose it."),
  "log-level-verbose": noteworthy("The log grows quickly and slows the node down."),
  "sync-plain-http": noteworthy("Access tokens and data travel unencrypted between the proxy and this node."),
  "storage-memory": degrading("All data is lost when the process exits."),
  "daemon-not-running": degrading("The node is not serving clients or replicating."),
  "daemon-not-responding": degrading("The daemon is frozen or overloaded, so only the files were checked."),
  "daemon-denied": degrading("This user cannot access the daemon, so only the files were checked."),
  "database-in-use": degrading("Another process has the database open, and nothing is listening on adminbindpath."),
  "database-missing": degrading("The database does not exist yet. The daemon creates an empty one when it starts."),
  "data-missing": degrading(
    "The daemon will not start, because writes to an empty database would reach no other node.",
  ),
  "data-unprotected": noteworthy(
    "If the data volume is missing, the node starts with an empty database, and confirms writes that are then lost.",
  ),
  "database-unreachable": degrading(
    "The node cannot start because its database server is unreachable or refuses the connection.",
  ),
  "library-unusable": degrading("The node cannot start because a native library fails to load on this machine."),
  "database-newer": degrading("The node cannot start because its database was written by a newer version."),
  "database-current-unknown": degrading(
    "The node cannot start because there are several databases and none is marked as current.",
  ),
  "database-denied": degrading("The node cannot start because it lacks permission to open its own files."),
  "checksums-off": noteworthy("A value that the disk has damaged can go unnoticed, and replicate to other nodes."),
  "database-directory-open": degrading("Other users of this machine can read or replace the node's data."),
  "identity-unusable": degrading("The node has no usable certificate, so no partner will accept it."),
  "learned-certificates-unusable": degrading(
    "The daemon will not start, because it would reject partners that have renewed their certificates.",
  ),
  "membership-unusable": degrading("The daemon will not start, because it cannot determine its partners."),
  "key-file-open": degrading(
    "Anyone who can read the key can impersonate this node, so the daemon will not start with it.",
  ),
  "disk-on-network": degrading(
    "The database will be corrupted, because file locks and memory mapping are unreliable on a network file system.",
  ),
  "backup-first": degrading(
    "A failed upgrade could not be rolled back, because no backup from the last 24 hours is known.",
  ),
  "disk-low": degrading(
    "A refresh or restore creates a second database and may run out of disk space. Writes fail when the disk is full.",
  ),
  "discarded-entries-kept": noteworthy(
    "A refresh or restore saved this node's discarded entries to a file, and the file still exists.",
  ),
  "conflicts-waiting": noteworthy("There are unresolved conflicts: values that lost a merge or violate the schema."),
  "port-taken": degrading("The daemon cannot start because another process is listening on the replication port."),
  "bind-unavailable": degrading("The daemon cannot start because this machine does not have the configured address."),
  "origin-not-resolved": degrading("Partners that use the same DNS servers cannot find this node."),
  "origin-elsewhere": noteworthy(
    "Partners connect to a different port than the node listens on. This works only if a proxy forwards the port.",
  ),
  "bind-loopback": degrading(
    "Partners on other machines cannot connect, because the node listens only on a loopback address.",
  ),
} as const satisfies Readonly<Record<string, ConditionKind>>;

/** All kinds of finding, keyed by their stable code. `docs/errors/README.md` has a section for each. */
export const FINDINGS = { ...CONDITION_KINDS, ...OF_FILES };

export type FindingCode = keyof typeof FINDINGS;
