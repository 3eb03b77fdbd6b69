import { expect, test } from "vitest";
import { DETECTABLE_IF_FIXED } from "./run/faulty-site/forgeries.js";
import { simulate } from "./simulate.js";

test("hubs contain a faulty site, and a failover delivers while the old hub is down", {
  timeout: 300_000,
}, async () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= 10; seed += 1) {
    const outcome = await simulate({ seed, faultySite: true, steps: 200 });
    expect(outcome.kind === "violation" && outcome.message, `seed ${seed}`).toBe(false);
    for (const fault of Object.keys(outcome.faults)) seen.add(fault);
  }
  expect([...seen]).toEqual(
    expect.arrayContaining([...Object.keys(DETECTABLE_IF_FIXED), "failover-delivered", "waiting-discarded"]),
  );
});
