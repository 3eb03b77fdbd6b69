import type { MemberJson, MembersAnswer } from "@concordat/daemon";
import { formatAge } from "./quantity.js";
import type { Tone } from "./tone.js";

export interface MemberRow {
  /** The name that identifies the member in commands. */
  readonly name: string;
  readonly role: string;
  readonly state: string;
  readonly tone: Tone;
  readonly pullsFrom: readonly string[];
  readonly canRename: boolean;
  readonly canPromote: boolean;
  readonly canRemove: boolean;
}

/** Every exchange delivers a new report, so a report older than this means that the member is inactive. */
const FRESH_MS = 60_000;

/** Returns the rows of the member table, in the order in which the members joined. */
export const memberRows = ({ members }: MembersAnswer, nowMs: number): readonly MemberRow[] => {
  const isAdministrator = members.some(({ isSelf, role }) => isSelf && role === "administrator");
  return members.map((member) => ({
    name: member.origin ?? member.id,
    role: roleOf(member),
    ...stateOf(member, nowMs),
    pullsFrom: (member.report?.pullsFrom ?? []).map(({ origin, state }) =>
      state === "in-sync" ? origin : `${origin}: ${state.replaceAll("-", " ")}`,
    ),
    canRename: (isAdministrator || member.isSelf) && !isOutboundOnly(member),
    canPromote: isAdministrator && member.role !== "administrator" && !isOutboundOnly(member),
    canRemove: isAdministrator && !member.isSelf,
  }));
};

const roleOf = ({ role, site }: MemberJson): string =>
  site ? `site that reads ${site.reads.join(", ")}, and writes ${site.writes.join(", ") || "nothing"}` : role;

/**
 * Returns whether a member is outbound-only. Such a member has a name instead of an origin, and accepts no connections.
 */
const isOutboundOnly = ({ origin = "://" }: MemberJson): boolean => !origin.includes("://");

const stateOf = (member: MemberJson, nowMs: number): Pick<MemberRow, "state" | "tone"> => {
  const { isSelf, answers, report } = member;
  if (isSelf) return { state: "this node", tone: "well" };
  const seen = report === undefined ? "no report yet" : `seen ${formatAge(report.at, nowMs)}`;
  if (answers === false) return { state: `not responding, ${seen}`, tone: "trouble" };
  if (report === undefined) return { state: seen, tone: "under-way" };
  if (nowMs - Date.parse(report.at) < FRESH_MS) return { state: "up", tone: "well" };
  return isOutboundOnly(member) ? { state: `offline, ${seen}`, tone: "well" } : { state: seen, tone: "under-way" };
};
