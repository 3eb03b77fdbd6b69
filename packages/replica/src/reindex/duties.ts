import { allows } from "../database/damage-state.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { type Declared, DUTY_RULE, isSameRules, lengthProblem } from "../database/rule-list.js";
import type { SchemaInForce } from "./schema-in-force.js";

type DutyType = "backup" | "retention";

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
    private readonly context: Pick<ReplicaContext, "database">,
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
  }
}

const nameOfDuty = (type: DutyType, holder: string): string => `${DUTY_RULE}${type}/${holder}`;
