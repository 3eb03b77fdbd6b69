import { CONDITION_KINDS, type ConditionKind } from "@concordat/http-api/json";

const degrading = (meaning: string): ConditionKind => ({ meaning, degrades: true });
const noteworthy = (meaning: string): ConditionKind => ({ meaning, degrades: false });

/** The kinds of finding that only `doctor` reports. `CONDITION_KINDS` lists the kinds that a running node reports. */
const OF_FILES = {
  "config-unreadable": degrading("no command works without the configuration file"),
  "config-open": degrading("other users may change the configuration, partners included"),
  "config-not-loaded": noteworthy("the node still runs with an earlier state of the file"),
  "no-partners": noteworthy("no other node has what is written here: a lost disk loses it"),
  "log-level-verbose": noteworthy("the log grows fast, and slows the node down"),
  "storage-memory": degrading("all data is lost when the process ends"),
  "daemon-not-running": degrading("the node serves no clients and does not replicate"),
  "daemon-denied": degrading("this user may not talk to the daemon: only files were checked"),
  "database-in-use": degrading("another program has the database open, and nothing answers at adminbindpath"),
  "database-missing": degrading("there is no database yet: the daemon makes an empty one when it starts"),
  "database-unreachable": degrading("the node cannot start: its database server does not answer, or refuses it"),
  "library-unusable": degrading("the node cannot start: a library of the program does not load on this machine"),
  "database-newer": degrading("the node cannot start: a newer version has written its database"),
  "database-current-unknown": degrading(
    "the node cannot start: there are several databases, and nothing says which is current",
  ),
  "database-denied": degrading("the node cannot start: it may not open files of its own"),
  "database-damaged": degrading("the node cannot start from this database"),
  "database-directory-open": degrading("other users of this machine may read, or replace, what the node holds"),
  "identity-unusable": degrading("the node has no certificate, and no partner accepts it"),
  "learned-certificates-unusable": degrading(
    "the daemon does not start: it would refuse partners that have renewed their certificates",
  ),
  "membership-unusable": degrading("the daemon does not start: it would not know its partners"),
  "key-file-open": degrading("anybody who can read the key can pose as this node; the daemon does not start with it"),
  "disk-on-network": degrading(
    "the database will be damaged: neither its locks nor its mapped memory hold on a network file system",
  ),
  "backup-first": degrading("what goes wrong in an upgrade could not be taken back: no backup of today is known"),
  "disk-low": degrading(
    "a refresh or restore fills a second database, and may not find room; writes fail when the disk is full",
  ),
  "discarded-entries-kept": noteworthy(
    "a refresh or restore exported entries that only this node had, and the file is still there",
  ),
  "conflicts-waiting": noteworthy("values that lost a merge, or break a rule of the schema, wait for a decision"),
  "port-taken": degrading("the daemon cannot start: another program listens where partners connect"),
  "bind-unavailable": degrading("the daemon cannot start: this machine has no such address"),
  "origin-not-resolved": degrading("partners that use the same name service cannot find this node"),
  "origin-elsewhere": noteworthy(
    "partners connect to another port than the node listens on: right where a proxy forwards it, wrong otherwise",
  ),
  "bind-loopback": degrading("partners on other machines cannot connect: the node listens to its own machine only"),
} as const satisfies Readonly<Record<string, ConditionKind>>;

/** Every kind of finding by its stable code. `docs/errors/README.md` has a section for each. */
export const FINDINGS = { ...CONDITION_KINDS, ...OF_FILES };

export type FindingCode = keyof typeof FINDINGS;
