import type { Uuid } from "@concordat/replica";
import type { EntryRule } from "@concordat/replica/sync";

/** One item of a grant's `where`, as it applies to one area. */
export interface AreaRule extends EntryRule {
  readonly area: string;
  /** The result of `keyOfPart` for the area and the rule's kind. */
  readonly partKey: string;
  /** The grant's kinds. */
  readonly kinds: ReadonlySet<string>;
  /** The subscribed entries, if the grant is on demand. */
  readonly only: ReadonlySet<Uuid> | undefined;
  /** Is equal for equal rules. */
  readonly key: string;
}
