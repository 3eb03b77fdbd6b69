import type { Hello } from "@concordat/protocol";
import { allows } from "../database/damage-state.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { type Declared, DUTY_RULE, isSameRules, lengthProblem, RULES, receivedRules } from "../database/rule-list.js";
import type { SchemaInForce } from "./schema-in-force.js";

type DutyType = "backup" | "retention";

/** The settings with 16 post-quantum keys take 32 kB, and a consumer's `Hello` must fit into 64 KiB. */
const OFFERED_BYTES_MAX = 40_960;

interface DutyContext extends Pick<ReplicaContext, "database" | "live"> {
  /** Makes this node greet its suppliers again. */
  readonly reconnectAll: () => void;
}

/** A duty that a full node has published. Any writable node can publish anything, so a reader must validate it. */
export interface PublishedDuty {
  /** The name under which the node has published the duty. */
  readonly holder: string;
  readonly atMicros: number;
  readonly settings: Readonly<Record<string, unknown>>;
}

/**
 * The settings of the work that single full nodes do for their cluster. The shared rules store them, so they outlive
 * their node, and are part of every backup.
 */
export class Duties {
  constructor(
    private readonly context: DutyContext,
    private readonly schema: Pick<SchemaInForce, "stateSetting">,
  ) {}

  list(type: DutyType): PublishedDuty[] {
    const prefix = nameOfDuty(type, "");
    return Object.entries(this.context.database().rules).flatMap(([name, [atMicros, , settings]]) =>
      name.startsWith(prefix) ? { holder: name.slice(prefix.length), atMicros, settings } : [],
    );
  }

  /**
   * Publishes a duty, or withdraws it if `settings` is undefined. Does nothing on a site or in a damaged database.
   *
   * @throws Error if the rules would become too large to replicate.
   */
  async publish(type: DutyType, holder: string, settings: object | undefined): Promise<void> {
    const database = this.context.database();
    const { rules, serverUuid, site } = database;
    const name = nameOfDuty(type, holder);
    const stated: Declared[string] = JSON.parse(JSON.stringify(settings ?? {}));
    if (site || !allows(database, "write") || isSameRules(rules[name]?.[2] ?? {}, stated)) return;
    const problem = lengthProblem({ ...rules, [name]: [Number.MAX_SAFE_INTEGER, serverUuid, stated] }, rules);
    if (problem) throw new Error(problem);
    await this.schema.stateSetting(name, () => stated);
    if (this.context.live().readOnly) this.context.reconnectAll();
  }

  /**
   * Returns the backup settings that a read-only node offers to its suppliers, because no node pulls from it. The offer
   * ends when a supplier's statement has replaced the node's own.
   */
  offer(): Hello["domainRules"] {
    if (!this.context.live().readOnly) return undefined;
    const { rules, serverUuid } = this.context.database();
    const own = Object.entries(rules).filter(
      ([name, [, server]]) => server === serverUuid && name.startsWith(nameOfDuty("backup", "")),
    );
    const bytes = own.length > 0 ? RULES.encode(Object.fromEntries(own)) : undefined;
    return bytes && bytes.length <= OFFERED_BYTES_MAX ? bytes : undefined;
  }

  /**
   * Publishes the backup settings that the read-only partner at `origin` has offered for itself. Everything else in the
   * offer is ignored, including its timestamp.
   *
   * @throws Error like `publish`.
   */
  async acceptOffer(origin: string, { domainRules, domainUuid }: Hello): Promise<void> {
    const { database, live } = this.context;
    if (!domainRules || domainRules.length > OFFERED_BYTES_MAX) return;
    const offered = receivedRules(domainRules)[nameOfDuty("backup", origin)];
    if (offered && domainUuid === database().domainUuid && !live().readOnly)
      await this.publish("backup", origin, offered[2]);
  }
}

const nameOfDuty = (type: DutyType, holder: string): string => `${DUTY_RULE}${type}/${holder}`;
