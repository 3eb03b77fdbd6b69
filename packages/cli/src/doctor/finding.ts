import type { NodeStatus } from "@concordat/daemon";
import {
  type Condition,
  type ConditionJson,
  commandText,
  doing,
  oneWay,
  type Remedy,
  remedyText,
  run,
} from "@concordat/http-api/json";
import { errorSection } from "../terminal/error-page.js";
import { FINDINGS, type FindingCode } from "./finding-codes.js";

/** A problem or note that `concordat doctor` reports, with its meaning and its remedies. */
export interface Finding {
  /** A stable code that scripts can branch on. For a link, the code is usually the link's state. */
  readonly code: FindingCode;
  /** The subject of the finding, such as a partner's origin or a path. */
  readonly about: string;
  /** The origin of the partner, if the finding is about one. */
  readonly origin?: string;
  readonly message: string;
  readonly meaning: string;
  /** Whether the problem harms the node or its data. Other findings are only informational. */
  readonly degrades: boolean;
  readonly remedy?: string;
  readonly remedies?: Remedy;
  readonly command?: string;
  readonly page: string;
}

/** A raw finding, before `findingOf` formats it for output. */
export interface Found {
  readonly code: FindingCode;
  readonly about: string;
  readonly partner?: string;
  readonly message: string;
  readonly remedy: Remedy;
}

export const found = (code: FindingCode, about: string, message: string, remedy: Remedy): Found => ({
  code,
  about,
  message,
  remedy,
});

export const RESTART = doing("restart", "restart the daemon");

export const CORRECTED_FILE = oneWay(doing("edit-configuration", "fix the reported error"), run("configtest"));

/**
 * Formats a raw finding or a condition for output.
 *
 * @param file the configuration file, if the printed commands need `-c`
 */
export const findingOf = (one: Found | Condition | ConditionJson, file: string | undefined): Finding => {
  const { code, about, partner, message } = one;
  const { meaning, degrades } = describeCode(one);
  const remedies = typeof one.remedy === "object" ? one.remedy : "remedies" in one ? (one.remedies ?? []) : [];
  const [first] = remedies[0]?.steps ?? [];
  return {
    code,
    about,
    ...(partner !== undefined && { origin: partner }),
    message,
    meaning,
    degrades,
    ...(remedies.length > 0 && { remedy: remedyText(remedies, file), remedies }),
    ...(first?.act === "run" && first.on === undefined && { command: commandText(first, file) }),
    page: errorSection(code),
  };
};

/** Returns the conditions in a node's status, except transient conditions that clear automatically. */
export const lastingConditions = ({ conditions = [] }: Pick<NodeStatus, "conditions">): readonly ConditionJson[] =>
  conditions.filter((one) => one.severity === "note" || describeCode(one).degrades);

/** Returns what a code means. Before an upgrade, the running node can report a code that this version lacks. */
const describeCode = (one: Found | Condition | ConditionJson): Pick<Finding, "meaning" | "degrades"> =>
  FINDINGS[one.code] ?? {
    meaning: "The running node has another version than this command, which does not know this condition.",
    degrades: !("severity" in one && one.severity === "note"),
  };
