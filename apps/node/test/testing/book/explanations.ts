/** Sentences in Markdown, from which `pnpm generate` writes the section of a code in `docs/errors/README.md`. */
export interface Explanation {
  /** Only of an error: a finding has the meaning that `doctor` prints. */
  readonly meaning?: string;
  readonly cause: string;
  readonly remedy: string;
}

const PARTNERS = {
  unreachable: {
    cause:
      "The partner is down, listens elsewhere than its origin says ([bind-loopback](#bind-loopback)), or a " +
      "firewall is in the way.",
    remedy:
      "Try `concordat status` there, and `nc -vz HOST PORT` here. If a member has moved and this node has not " +
      "heard of it, run `concordat members rename OLD NEW` on an administrator.",
  },
  "name-not-resolved": {
    cause: "The name service does not know the host of its origin.",
    remedy: "Correct the origin, or the name service (`getent hosts HOST`).",
  },
  "domain-mismatch": {
    cause: "Each new or emptied node founds a domain of its own.",
    remedy:
      "Decide whose content stays, and run `concordat refresh-replication-consumer --from repl://…` on the " +
      "**other** node. `--keep-local-changes` merges both databases; `--discard-local-changes` exports what only " +
      "that node had.",
  },
  "refresh-required": {
    cause: "This node pulled them before the fork was found.",
    remedy:
      "Run `concordat refresh-replication-consumer --from repl://…`; changes that only this node has stay. " +
      "`automatic_refresh` does so by itself.",
  },
  unwilling: {
    cause:
      "It is empty, is being refreshed, heals a fork, has paused the link, or runs an earlier version and was " +
      "away for too long.",
    remedy: "If it was away or is empty, refresh it. Otherwise wait, or see `concordat status` there.",
  },
  "node-was-away": {
    cause: "Such a node was away for longer than deletions are kept.",
    remedy: "Update it, or run the command that its `status` prints.",
  },
  critical: {
    cause: "Two nodes were apart for longer than deletions are kept.",
    remedy: "Update one of them.",
  },
  "rules-differ": {
    cause: "`[attributes]` of two nodes differ.",
    remedy: "Update them.",
  },
  "partner-database-replaced": {
    cause: "The partner's disk was lost, or it was refreshed from another topology.",
    remedy:
      "On the *partner*, run `concordat refresh-replication-consumer --from THIS-NODE --keep-local-changes`. To" +
      " take over its domain instead, run that here.",
  },
  "nothing-pulled": {
    cause: "It is new; `/readyz` answers 503.",
    remedy: "`concordat status` shows what is wrong with each link.",
  },
  refreshing: {
    cause:
      "This node is new, was away for long, or is being refreshed. `/readyz` answers 503, unless it was in touch " +
      "with another partner.",
    remedy: "Wait; it also goes on after an interruption.",
  },
  "no-overlap": {
    cause: "A data directory was emptied, or put together by hand.",
    remedy: "Run `concordat refresh-replication-consumer --from repl://…` on the node whose content is to go.",
  },
  "duplicate-server-uuid": {
    cause: "A disk was copied or put back, or the partner is this node under another name.",
    remedy:
      "Usually none: the copy heals once it can compare its history with a partner's (`fork_healed` in the log). " +
      "Do not refresh it before it has met all its partners. If the state stays, remove a partner that leads back" +
      " to this node. If nothing is supplied to the partner, make the link `mutual-pull` until the fork is " +
      "healed. Otherwise refresh the copy.",
  },
  "clock-skew": {
    cause: "The clocks, or the times of changes, are more than `max_clock_skew` ahead.",
    remedy:
      "Set both clocks (`timedatectl`). A node then gives its changes the right time, once a partner that it " +
      "pulls from has confirmed its clock. If several clocks were ahead together, the other nodes accept nothing " +
      "from these until the time that `status` names; raise `max_clock_skew` there to end that earlier.",
  },
  "stamped-ahead": {
    cause: "This node, or one that it pulls from, took writes while its clock was ahead.",
    remedy: "As for [clock-skew](#clock-skew).",
  },
  "clock-drift": {
    cause: "Two clocks are more than a tenth of `max_clock_skew` apart; the one that is ahead wins too often.",
    remedy: "Let both follow a time service (`timedatectl`).",
  },
  "storage-full": {
    cause: "The disk of `db_path` is full.",
    remedy: "Make room ([disk-low](#disk-low)); the link continues by itself.",
  },
  "protocol-error": {
    cause: "The message says what it sent.",
    remedy: "Compare `concordat --version` on both. If they are equal and the error stays, report it with both logs.",
  },
  paused: {
    cause: "An operator ran `concordat pause` here.",
    remedy: "Run `concordat resume repl://…`.",
  },
  "changes-missing": {
    cause: "The partner's changes have not arrived for more than four polls.",
    remedy: "If the link is catching up, wait. Otherwise follow the finding about the link.",
  },
  "partner-behind": {
    cause: "The partner has not acknowledged them for more than four polls.",
    remedy: "Run `concordat doctor` there.",
  },
  "partner-does-not-pull": {
    cause: "The partner is down, refused, or new; or its table for this node is missing or `allow-pull`.",
    remedy: "Run `concordat doctor` there, and see [refused-connections](#refused-connections) here.",
  },
  "purge-horizon-near": {
    cause: "The last complete pull is three quarters of `changelog_max_age` ago.",
    remedy: "Repair the link.",
  },
  "version-differs": {
    cause: "The partner's `Hello` names another version.",
    remedy: "Finish the upgrade.",
  },
  "refused-connections": {
    cause: "The message names the certificates of the last hour.",
    remedy: "If the address is a partner's, pin its certificate. A stranger learns only that a port is open.",
  },
};

const MEMBERS = {
  "membership-copied": {
    cause: "A disk was copied, or put back to an older state.",
    remedy:
      "Stop the copy. To keep it, with its content, run `concordat join TOKEN --origin repl://ITS-NAME:8444` " +
      "there, with a token of another member.",
  },
  "copied-disk": {
    cause: "A node without an open port had joined before its disk became an image.",
    remedy: "On all copies but one, run `concordat join TOKEN` with a new token; each keeps its writes.",
  },
  "writes-left-out": {
    cause:
      "The entries have moved to the site, and its whole node has not heard of that yet; or the site runs a changed program.",
    remedy: "Bring that node in sync with the other whole nodes. If it stays, `concordat members remove` the site.",
  },
  "membership-ended": {
    cause:
      "It was removed, or another node joined under its origin; `/readyz` answers 503. If it left by itself, this" +
      " is a notice.",
    remedy:
      "Join again with a new token. To keep it on its own, run `concordat members remove` here with its own " +
      "origin.",
  },
  "administrator-missing": {
    cause: "All were removed at once, or this node has not approved a recovery yet.",
    remedy:
      "Run `concordat members recover` on one node, and `concordat members approve` with its origin on each other" +
      " one.",
  },
  "membership-unusable": {
    cause: "`membership.json` or `sites.json` in `db_path` cannot be read.",
    remedy: "Restore the file. Or move it away, start the node, and join again; no content is lost.",
  },
};

const CERTIFICATES = {
  "certificate-refused": {
    cause:
      "The partner has pinned another one, does not supply this node, or its clock is behind; its log says which " +
      "(`connection_refused`).",
    remedy: "Pin this node's certificate there. If the partner has left, remove its table here.",
  },
  "certificate-not-pinned": {
    cause: "It has a new one, its origin leads elsewhere, or an attacker intercepts the connection.",
    remedy:
      "Over a channel that you trust, compare the fingerprint with `concordat " +
      "show-replication-certificate-metadata` there. Pin it only if they are equal.",
  },
  "certificate-expired": {
    cause: "One has expired or is not valid yet, or a clock is years off.",
    remedy: "Check the clocks. Renew the certificate that the message names, and pin it on the other side.",
  },
  "certificate-missing": {
    cause: "Another service, or a proxy that ends TLS, listens there.",
    remedy: "Let replication reach the node itself.",
  },
  "own-certificate-expired": {
    cause: "Its certificate has expired after four years, or the clock is wrong.",
    remedy:
      "Check the clock. Run `concordat renew-replication-certificate --now`, and pin the new one on every " +
      "partner.",
  },
  "own-certificate-not-yet-valid": {
    cause: "No time service had set the clock.",
    remedy: "As for [own-certificate-expired](#own-certificate-expired).",
  },
  "own-certificate-expiring": {
    cause: "This node's certificate ends within 30 days.",
    remedy: "Run `concordat renew-replication-certificate`.",
  },
  "own-certificate-pinned": {
    cause: "This node's certificate was pasted into the wrong file.",
    remedy: "Pin the partner's certificate here, and this node's there.",
  },
  "pin-expired": {
    cause: "Every certificate that is pinned for it has expired.",
    remedy: "Renew it there, and pin it here.",
  },
  "pin-not-yet-valid": {
    cause: "The partner's clock was ahead, or this one is behind.",
    remedy:
      "If both clocks are right, run `concordat renew-replication-certificate --now` there, and pin the new one " +
      "here.",
  },
  "pin-outdated": {
    cause: "A node never writes certificates into `server.toml`.",
    remedy: "Pin the new one in place of the old.",
  },
  "pin-expiring": {
    cause: "The partner's pinned certificate ends within 30 days.",
    remedy: "Renew it there.",
  },
  "pin-shared": {
    cause: "A line was pasted twice, or a disk was copied.",
    remedy: "Pin the certificate of each. If two have the same, move the identity file of one away, and restart it.",
  },
  "identity-unusable": {
    cause: "`identity.pem` in `db_path` is unreadable or damaged.",
    remedy: "Restore the file. Or move it away, restart, and pin the new certificate on every partner.",
  },
  "learned-certificates-unusable": {
    cause: "`learned-partner-certificates.json` in `db_path` cannot be read.",
    remedy:
      "Restore the file. Or move it away, and pin the new certificates of partners that do not announce them " +
      "again.",
  },
  "key-file-open": {
    cause: "Others have rights to the identity file; if only the group has, the daemon removes them.",
    remedy:
      "`chmod 600` the file. If others may have read it, move it away, restart, and pin the new certificate on " +
      "every partner.",
  },
};

const CONFIGURATION = {
  "config-unreadable": {
    cause: "It is missing, or this user may not read it.",
    remedy: "Name it with `--config`, run the command as its owner, or make one with `concordat init`.",
  },
  "config-invalid": {
    cause: "It has errors, or names a file that cannot be used.",
    remedy: "Correct what `concordat configtest` lists, and reload.",
  },
  "config-open": {
    cause: "They may write `server.toml`.",
    remedy: "Run `chmod go-w server.toml`, and look for changes with `concordat reload --dry-run`.",
  },
  "config-not-loaded": {
    cause: "`server.toml` has changed.",
    remedy: "Run `concordat reload`; it names settings that need a restart.",
  },
  "api-certificate-expired": {
    cause: "Nothing renews the files `tls_cert` and `tls_key`.",
    remedy:
      "Renew them ([a hook for certbot](../guides/deployment.md#clients-on-other-machines)). With `LoadCredential=`, " +
      "also restart the node.",
  },
  "api-certificate-not-yet-valid": {
    cause: "A clock is or was wrong.",
    remedy: "Set the clock, or make the certificate anew.",
  },
  "api-certificate-expiring": {
    cause: "It ends within two weeks; a notice while a fifth of its life is left.",
    remedy: "As for [api-certificate-expired](#api-certificate-expired).",
  },
  "token-expired": {
    cause: "A client has sent it within the last week.",
    remedy: "Give the client a new one (`concordat token create NAME`), and revoke the old one.",
  },
  "token-expiring": {
    cause: "It is in use, and ends within two weeks; a notice while a fifth of its life is left.",
    remedy: "As for [token-expired](#token-expired).",
  },
  "no-partners": {
    cause: "The node is no member, and has no table for a partner.",
    remedy:
      "Let [another node join](../getting-started/cluster.md), and make backups until then. A member that has lost its disk " +
      "joins again with a new token.",
  },
  "read-only": {
    cause: "`read_only` or `CONCORDAT_READ_ONLY` is true.",
    remedy: "Set it to false, and reload.",
  },
  "log-level-verbose": {
    cause: "`log_level` is `debug` or `trace`.",
    remedy: "Set it to `info`, and reload.",
  },
  "port-taken": {
    cause: "That is the `bindaddress` of `[replication]`.",
    remedy: "Stop it (`ss -ltnp` finds it), or choose another port, also in the origin.",
  },
  "bind-unavailable": {
    cause: "`bindaddress` of `[replication]` is wrong, or a port that this user may not use.",
    remedy: "Choose an address of this machine (`0.0.0.0` is all), and a port from 1024 on.",
  },
  "bind-loopback": {
    cause: "It listens on a loopback address, and its origin names another.",
    remedy: 'Set `bindaddress = "0.0.0.0:PORT"` in `[replication]`, and restart.',
  },
  "origin-not-resolved": {
    cause: "The host in `origin` has no address.",
    remedy: "Give it one; or correct `origin`, also in the tables of the partners.",
  },
  "origin-elsewhere": {
    cause: "`origin` and `bindaddress` have different ports.",
    remedy: "Use one port for both, unless it is forwarded.",
  },
};

const DATABASE = {
  "daemon-not-running": {
    cause: "Nothing answers at `adminbindpath`; the last line of the log says why.",
    remedy: "Start it (`concordat server`, or `systemctl start concordat`), and run the doctor again.",
  },
  "daemon-denied": {
    cause: "The admin socket belongs to another user.",
    remedy: "Run the command as that user: `sudo -u concordat …`.",
  },
  "database-in-use": {
    cause: "A command has it open, or a daemon hangs or has another `adminbindpath`.",
    remedy:
      "Try again in a moment. Then find the program (`fuser -v` on the files in `db_path`), and stop it or use " +
      "its socket.",
  },
  "database-missing": {
    cause: "The node is new, or `db_path` has changed.",
    remedy: "Check `db_path`. Then start the daemon, and refresh or restore it.",
  },
  "database-unreachable": {
    cause: "The PostgreSQL server at `url` is down, or lacks the user or the database.",
    remedy: "Try `psql URL`. The node needs a schema of its own.",
  },
  "library-unusable": {
    cause: "`node_modules` came from another machine or with `--omit=optional`, or glibc is older than 2.34.",
    remedy: "Install the program anew here. On an older Linux, use a container or PostgreSQL.",
  },
  "database-newer": {
    cause: "A downgrade, or two installed versions; nothing is damaged.",
    remedy:
      "Run the newer version, or follow [downgrade](../guides/deployment.md#downgrade). `export` with the newer and " +
      "`import` with the older works, too.",
  },
  "database-current-unknown": {
    cause: "The file `CURRENT` in `db_path` is missing.",
    remedy:
      "Copy it from where the directory came from, or write the name of the right database into it; the message " +
      "lists them.",
  },
  "database-denied": {
    cause: "Files in `db_path` were copied or unpacked by root.",
    remedy: "Run the printed `chown` or `chmod`.",
  },
  "database-damaged": {
    cause: "The message says what is wrong.",
    remedy:
      "Copy `db_path` to a safe place, and check the disk. Run `concordat restore FILE`; or move the database " +
      "away, start the node, and refresh it.",
  },
  "database-directory-open": {
    cause: "They have rights to `db_path`, or to the directory of the admin socket.",
    remedy: "`chmod 700` it.",
  },
  "storage-memory": {
    cause: '`[storage]` has `type = "memory"`.',
    remedy: 'Set `"lmdb"`, and restart. If no partner has the data, `export` it before and `import` it after.',
  },
  "disk-on-network": {
    cause: "`db_path` is on NFS, SMB or the like.",
    remedy:
      "Stop the node, and move `db_path` to a local disk; or use [PostgreSQL](../reference/configuration.md#storage).",
  },
  "disk-low": {
    cause: "The disk of `db_path` has less room than a second database needs.",
    remedy:
      "Make room. You may delete the files that `old_database_kept` in the log names, and `discarded-*.ndjson` " +
      "once you have read them.",
  },
  "disk-full": {
    cause: "There was no room for the last write; `/readyz` still answers 200.",
    remedy: "Make room ([disk-low](#disk-low)); writes then work again by themselves.",
  },
  "indexes-missing": {
    cause: "An upgrade or new rules need other indexes.",
    remedy: "Free as much as the message says; the node then makes them.",
  },
  storage_failed: {
    meaning:
      "The storage failed, and the write may not have happened; acknowledged writes are safe. If no more writes " +
      "are possible, the node exits with 1.",
    cause: "A disk or database server failed, or another node has opened the same schema; the log says which.",
    remedy:
      "If the node runs again, run `concordat verify`, check the disk, and send refused writes again. Otherwise " +
      "repair what `concordat doctor` names; on a new disk, refresh or restore. Each node needs a schema of its " +
      "own.",
  },
  "conflicts-waiting": {
    cause: "Two nodes wrote at the same time.",
    remedy: "Run `concordat conflicts list`, then `concordat conflicts resolve ID --keep winner` or another choice.",
  },
  "discarded-entries-kept": {
    cause: "No operator has imported or renamed it yet.",
    remedy:
      "Run `concordat import FILE`, with `--uuid` for single entries. If you want none, rename the file as " +
      "printed.",
  },
};

const BACKUPS = {
  "no-backups": {
    cause:
      "No member has a table [`[backup]`](../reference/configuration.md#backup); one backup by hand counts for two weeks.",
    remedy: "Give any node such a table, and reload.",
  },
  "backup-missing": {
    cause: "That node is gone or was set up anew, or its `status` says why they fail.",
    remedy: "As for [no-backups](#no-backups).",
  },
  "backup-late": {
    cause: "The first backup failed, or two are missing; the message says why.",
    remedy: "Repair the folder, and reload: the node then makes one at once.",
  },
  "backup-first": {
    cause: "`doctor --upgrade` found none.",
    remedy: "Run the printed `concordat backup`.",
  },
  backup_damaged: {
    meaning: "No part of the backup can be used. The node was not changed.",
    cause: "The file was cut off or altered, or is no backup.",
    remedy:
      "Copy it again, run `concordat restore OLDER-FILE`, or refresh from a partner. Where a pipe makes backups, " +
      "check both exit codes (`set -o pipefail`).",
  },
  backup_unsupported: {
    meaning: "The backup is complete, but this version cannot read it. The node was not changed.",
    cause: "Another version made it; `head -c 600 FILE` shows which.",
    remedy: "Run `concordat restore FILE` with that version, or refresh from a partner.",
  },
  file_exists: {
    meaning: "The file exists already, and was not changed.",
    cause: "It may be the last good backup.",
    remedy:
      "Choose another name, or run `concordat backup --force FILE`, which replaces it once the new one is " +
      "complete.",
  },
  other_import: {
    meaning: "A row of the file may be an entry that has changed, or a new one. Nothing was imported.",
    cause: "The row has no `uuid`, and equals an entry in one column only.",
    remedy: "If it is that entry, name the column: `concordat import --key name FILE`. If not, `--no-key` adds it.",
  },
  journal_damaged: {
    meaning: "Of 0.1.0 alone: its record of a cut import cannot be read.",
    cause: "`FILE.import` is damaged, or belongs to another program.",
    remedy: "Upgrade, and run `concordat import FILE` again.",
  },
};

/** By the heading under which the page has them. */
export const EXPLANATIONS: Readonly<Record<string, Readonly<Record<string, Explanation>>>> = {
  Partners: PARTNERS,
  Members: MEMBERS,
  Certificates: CERTIFICATES,
  "Configuration, addresses and clients": CONFIGURATION,
  "The daemon, its database and its disk": DATABASE,
  "Backups and imports": BACKUPS,
};
