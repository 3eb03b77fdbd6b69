import type { MemberKey } from "@concordat/membership";
import { expect, it, vi } from "vitest";
import { RetentionDuties } from "./retention-duties.js";

const logger = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };

/**
 * Lets a cluster settle after each step, and returns how many members report a stopped rule. A step lists the members.
 * A `+` marks a member with the rule, and a `'` marks a new machine with the same identity.
 */
const alarmsAfter = (steps: readonly string[]): number => {
  const machines = new Map<string, RetentionDuties>();
  let running: RetentionDuties[] = [];
  for (const names of steps.flatMap((step) => Array<string[]>(3).fill(step.split(" ")))) {
    const seen = names.map((name) => ({
      key: name[0] as MemberKey,
      report: { retention: machines.get(name.replace("+", ""))?.reported },
    }));
    running = names.map((name) => {
      const origin = name.replace("+", "");
      const duties = machines.get(origin) ?? new RetentionDuties(origin, logger);
      machines.set(origin, duties);
      duties.update({
        key: name[0] as MemberKey,
        origin,
        kinds: name === origin ? [] : ["order"],
        members: () => seen,
      });
      return duties;
    });
    for (const duties of running) duties.merge(running.flatMap(({ reported }) => reported));
  }
  return running.filter(({ stopped }) => stopped.length > 0).length;
};

it.each([
  ["its node is removed", ["a+ b c", "b c"], 2],
  ["its node is replaced", ["a+ b", "b c"], 2],
  ["its node is restored without it", ["a+ b", "a' b"], 2],
  ["its node is restored with it", ["a+ b", "a'+ b"], 0],
  ["it is removed before its node", ["a+ b", "a b", "b"], 0],
  ["another node has it too", ["a+ b+ c", "b+ c"], 0],
  ["it moves, and its new node is removed", ["a+ b c", "a+ b+ c", "a b+ c", "a c"], 2],
  ["both of its nodes are removed", ["a+ b+ c", "c"], 1],
  ["one of its nodes drops it while the other is removed", ["a+ b+ c", "b c"], 2],
  ["another node adds it later", ["a+ b c", "b c", "b c+"], 0],
])("counts the members that miss a rule if %s", (_, steps, alarms) => {
  expect(alarmsAfter(steps)).toBe(alarms);
});

it("raises no alarm while another member with the rule has not taken over yet", () => {
  logger.warn.mockClear();
  alarmsAfter(["a+ b+ c+ d", "b+ c+ d", "c+ d"]);
  expect(logger.warn).not.toHaveBeenCalled();
});

it.each(["a", "b"])("tells the other member whether the rule of %s has an archive", (archiving) => {
  const all = ["a", "b"].map((name) => ({ key: name as MemberKey, duties: new RetentionDuties(name, logger) }));
  const members = () => all.map(({ duties, key }) => ({ key, report: { retention: duties.reported } }));
  const archivesAfter = (archived: readonly string[]) => {
    for (const { duties, key } of [...all, ...all]) {
      duties.merge(all.flatMap((other) => other.duties.reported));
      duties.update({ key, origin: key, kinds: ["order"], archived: key === archiving ? archived : [], members });
    }
    return all.find(({ key }) => key !== archiving)?.duties.foreign.some(({ archives }) => archives);
  };
  expect([[], ["order"], []].map(archivesAfter)).toEqual([false, true, false]);
});
