import { CONDITION_KINDS, type ConditionCode } from "./condition-kinds.js";
import type { Remedy } from "./remedy.js";

/**
 * How serious a condition is. `unready` means that clients should use another node, `degraded` means that the operator
 * has to act, and `note` is informational.
 */
export type Severity = "unready" | "degraded" | "note";

/** A problem or notable state of a node, with its remedy. */
export interface Condition {
  /** A stable code that scripts and alerts can branch on. For a link, the code is usually the link's state. */
  readonly code: ConditionCode;
  /** The subject of the condition, such as a partner's origin. */
  readonly about: string;
  /** The origin of the partner, if the condition is about one. */
  readonly partner?: string;
  readonly severity: Severity;
  /** What happened, in one or more complete sentences. */
  readonly message: string;
  readonly remedy: Remedy;
  /** A clause for the status summary, if the code's default headline does not fit. */
  readonly headline?: string;
}

/**
 * Creates a condition. `subject` is a partner or a description of another subject. The default `severity` depends on
 * the condition code.
 */
export const conditionOf = (
  subject: string | { readonly origin: string },
  code: ConditionCode,
  message: string,
  remedy: Remedy,
  severity: Severity = CONDITION_KINDS[code].degrades ? "degraded" : "note",
): Condition =>
  typeof subject === "string"
    ? { code, about: subject, severity, message, remedy }
    : { code, about: subject.origin, partner: subject.origin, severity, message, remedy };
