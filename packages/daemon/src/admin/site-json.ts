import {
  type Act,
  type ConditionJson,
  isTrouble,
  type Remedy,
  remedyText,
  runOn,
  type SiteContactJson,
  type SiteHealthJson,
  type SiteJson,
} from "@concordat/http-api/json";
import type { CurrentHealth, FleetSite, ReportedCondition, SiteContact } from "@concordat/membership";

export const siteJson = ({ name, areas: { gives, ...areas }, contact }: FleetSite): SiteJson => ({
  name,
  areas: { ...areas, ...(gives && { gives }) },
  ...contactJson(name, contact),
});

export const contactJson = (name: string, contact: SiteContact): SiteContactJson => {
  const { isOnline, lastSeenAtMs, writesArrivedUntilMs, follows, version, writesWaitingAt, expectEveryMs } = contact;
  return {
    isOnline,
    ...(contact.isStalled && { isStalled: true }),
    ...(lastSeenAtMs !== undefined && { lastSeenAt: new Date(lastSeenAtMs).toISOString() }),
    ...(writesArrivedUntilMs !== undefined && { writesArrivedUntil: new Date(writesArrivedUntilMs).toISOString() }),
    ...(follows !== undefined && { follows }),
    ...(version !== undefined && { version }),
    writesWaitingAt,
    ...(expectEveryMs !== undefined && { expectEverySeconds: expectEveryMs / 1_000 }),
    isOverdue: contact.isOverdue,
    ...(contact.health && { health: healthJson(name, contact.health) }),
  };
};

const healthJson = (name: string, health: CurrentHealth): SiteHealthJson => {
  const { atMs, clockAheadMs, conditions, diskFreeBytes, omittedConditions, unsentEntries } = health;
  return {
    reportedAt: new Date(atMs).toISOString(),
    conditions: conditions.map(({ code, severity, message, remedies }) => {
      const remedy = remedyAt(name, remedies);
      return { code, severity, message, remedy: remedyText(remedy), remedies: remedy };
    }),
    omittedConditions,
    ...(diskFreeBytes !== undefined && { diskFreeBytes }),
    ...(clockAheadMs !== undefined && { clockAheadSeconds: clockAheadMs / 1_000 }),
    ...(unsentEntries !== undefined && { unsentEntries }),
    warnings: health.warnings.map(({ ageMs, ...warning }) => ({
      ...warning,
      at: new Date(Math.max(0, atMs - ageMs)).toISOString(),
    })),
  };
};

/**
 * Converts a site's remedies for display on another node, so that every step specifies the node on which to perform it.
 */
const remedyAt = (site: string, remedies: ReportedCondition["remedies"]): Remedy =>
  remedies.map(({ when, steps }) => ({
    ...(when !== undefined && { when }),
    steps: steps.map(({ act, on = site, args, words = "" }) =>
      args ? runOn(on, ...args) : { act: (act === "run" ? "decide" : act) as Act, on, words },
    ),
  }));

/**
 * Converts one of this node's conditions to the format used in its health report.
 *
 * @param file the path of the configuration file, if it must be passed to this node's commands with `-c`
 */
export const reportedCondition = (condition: ConditionJson, file: string | undefined): ReportedCondition => ({
  code: condition.code,
  severity: isTrouble(condition) ? condition.severity : "note",
  message: condition.message,
  remedies: (condition.remedies ?? []).map(({ when, steps }) => ({
    when,
    steps: steps.map(({ argv, ...step }) => {
      if (argv?.[0] !== "concordat") return { ...step, words: step.words ?? argv?.join(" ") };
      return {
        ...step,
        args: [...argv.slice(1), ...(step.on === undefined && file !== undefined ? ["-c", file] : [])],
      };
    }),
  })),
});
