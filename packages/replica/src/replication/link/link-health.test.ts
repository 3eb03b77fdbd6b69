import * as fc from "fast-check";
import { expect, test } from "vitest";
import { SILENT_LOG } from "../../api/ports.js";
import type { LinkState } from "../../api/replica-status.js";
import { LinkHealth } from "./link-health.js";

const TROUBLES = ["unreachable", "clock-skew", "protocol-error", "refresh-required"] as const;
const WELL = { state: "in-sync", message: "all is well", remedy: undefined } as const;

test("each problem is logged as a warning once until the link recovers, even if its message changes", async () => {
  const trouble = fc.record({ state: fc.constantFrom<LinkState>(...TROUBLES), seconds: fc.nat(3) });
  const event = fc.oneof({ weight: 5, arbitrary: trouble }, { weight: 1, arbitrary: fc.constant("recovery") });
  await fc.assert(
    fc.property(fc.array(event, { maxLength: 40 }), (events) => {
      const logged: string[] = [];
      const log = {
        ...SILENT_LOG,
        warn: (_: string, message: string) => logged.push(message),
        info: (name: string) => logged.push(name),
      };
      const health = new LinkHealth("repl://b", WELL, log);
      const expected: string[] = [];
      const open = new Set<LinkState>();
      for (const one of events) {
        if (typeof one === "string") {
          if (open.size > 0) expected.push("partner_recovered");
          open.clear();
          health.recover(WELL);
          continue;
        }
        const report = { state: one.state, message: `${one.state} for ${one.seconds} s`, remedy: "wait" };
        if (!open.has(one.state)) expected.push(report.message);
        open.add(one.state);
        health.fail(report);
        expect(health.report).toBe(report);
      }
      expect(logged).toEqual(expected);
    }),
  );
});
