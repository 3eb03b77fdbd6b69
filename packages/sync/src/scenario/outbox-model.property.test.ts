// One or two tablets work in a café, while the server changes its verdicts, messages are lost, and pages are reloaded or
// upgraded. The users retry and discard what is rejected. Every history must satisfy eight assertions:
//
// 1. One fate. Each action is applied once, listed, discarded or replaced.
// 2. No orphan. No action is applied without the actions that it builds on.
// 3. No bystander. The server has rejected each listed action, or one of its bases is rejected.
// 4. Balanced books. Every commit keeps the totals of money and of seats.
// 5. Faults change nothing. The same history without losses and reloads ends with the same data and items.
// 6. Retry and discard. Every commit has the effect of its actions in their order, and nothing else changes the server.
// 7. Reports. `onRejection` receives every rejected write, under a stable ID.
// 8. Progress. The queues empty, and every tablet shows the server's data.
import * as fc from "fast-check";
import { test } from "vitest";
import { campaignTimeoutMs } from "../../../../vitest.defaults.js";
import { THEMES, type ThemeName } from "../testing/outbox/actions.js";
import { checkHistory, histories } from "../testing/outbox/history.js";

const themes = Object.keys(THEMES) as ThemeName[];

const timeoutMs = campaignTimeoutMs(process.env.CONCORDAT_PROPERTY_RUNS);

test(
  "a rejected write never corrupts the writes after it",
  // The error lists the steps of a history. Shrinking would replay hundreds of histories.
  () => fc.assert(fc.property(histories(themes), checkHistory), { endOnFailure: true }),
  timeoutMs,
);
