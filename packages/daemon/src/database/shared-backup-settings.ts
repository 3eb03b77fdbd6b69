import type { InheritedBackups } from "@concordat/cluster/internal";
import type { Logger } from "@concordat/cluster/node";
import { abbreviateRecipient } from "@concordat/config/internal";
import type { NodeFacts } from "@concordat/http-api/json";
import type { MembershipService } from "@concordat/membership";
import { memberLinksOf, type Replica } from "@concordat/replica";
import { internalsOf } from "@concordat/replica/internal";
import { findInheritance, findOtherKeys, listBackupDuties } from "./backup-duty.js";
import type { BackupRecord } from "./backup-record.js";

export interface SharingNode {
  readonly replica: Replica;
  readonly record: BackupRecord;
  readonly logger: Logger;
  /** Returns the node's origin, or `undefined` if `[replication]` is not configured. */
  readonly origin: () => string | undefined;
  readonly membership: () => Pick<MembershipService, "key" | "roleAt"> | undefined;
}

/** Publishes a running node's backup settings, and compares them with those of the other full nodes. */
export class SharedBackupSettings {
  constructor(private readonly node: SharingNode) {}

  /** Never rejects, because a failure must not prevent a backup. */
  async publish(): Promise<void> {
    const { logger, origin, record, replica } = this.node;
    const { config, hasInheritedKeys, publishedAs, recipients } = record;
    const { duties } = internalsOf(replica);
    // An application's origin is unknown until it calls `serve`.
    const holder = config || recipients ? (origin() ?? publishedAs ?? "") : undefined;
    const schedule = config && {
      everyMs: config.everyMs,
      keepCount: config.keepCount,
      directory: record.portable(config.directory),
    };
    try {
      if (holder !== undefined)
        await duties.publish("backup", holder, {
          schedule,
          recipients,
          ...(hasInheritedKeys && { isInherited: true }),
        });
      if (publishedAs !== undefined && publishedAs !== holder) await duties.publish("backup", publishedAs, undefined);
      await record.notePublished(holder);
    } catch (err) {
      logger.warn({ event: "backup_settings_unpublished", err }, "Could not publish this node's backup settings.");
    }
  }

  /** Lets a node that has just joined inherit settings, and returns those that it has adopted. */
  async inheritAtJoin(inviter: string): Promise<InheritedBackups | undefined> {
    const { logger, origin, record, replica } = this.node;
    // A node with its own `[backup]` table takes keys only from its predecessor.
    const isCurrent = record.isConfigured ? () => false : this.#isCurrent;
    const heir = { replaces: origin(), source: inviter, isCurrent };
    const inherited = await record.inherit(findInheritance(listBackupDuties(replica), heir));
    await this.publish();
    if (inherited === undefined) return undefined;
    const { from, recipients, schedule } = inherited;
    logger.info(
      { event: "backup_settings_inherited", from, schedule, recipients: recipients?.map(abbreviateRecipient) },
      `This node has inherited the backup ${schedule ? "settings" : "keys"} of ${from}.`,
    );
    return inherited;
  }

  get otherKeys(): NodeFacts["otherBackupKeys"] {
    const { record, replica } = this.node;
    if (record.isConfigured && !record.hasInheritedKeys) return undefined;
    const { origin, recipients } = findOtherKeys(listBackupDuties(replica), record.recipients, this.#isOther) ?? {};
    if (origin === undefined || recipients === undefined) return undefined;
    const [isEncrypting, makesBackups] = [record.recipients !== undefined, record.own !== undefined];
    return { origin, recipients: recipients.map(abbreviateRecipient), isEncrypting, makesBackups };
  }

  readonly #isOther = (origin: string): boolean => origin !== (this.node.origin() ?? "") && this.#isCurrent(origin);

  /**
   * Returns whether the node at an origin is a writable member, or a supplier that the operator has configured. A
   * read-only node's keys serve only its replacement.
   */
  readonly #isCurrent = (origin: string): boolean => {
    const { membership, replica } = this.node;
    const role = membership()?.roleAt(origin);
    return role ? role !== "reader" : memberLinksOf(replica).linkTo(origin)?.isFullSupplier === true;
  };
}
