import { expect, it } from "vitest";
import { renewalLines } from "./renewal-text.js";

const renewal = {
  successorFingerprintSha256: "BB",
  having: ["repl://b:1"],
  waitingFor: ["repl://c:1", "repl://d:1"],
  until: "2026-12-27T12:00:00.000Z",
};

it("reports that the new certificate is in use, or lists the partners that have not received it", () => {
  expect(renewalLines({ fingerprintSha256: "BB" })).toEqual(["This node now uses its new certificate: BB."]);
  expect(renewalLines({ fingerprintSha256: "AA", renewal })).toEqual([
    "The new certificate has been announced: BB.",
    "1 of 3 partners have the new certificate. Waiting for repl://c:1, repl://d:1. The node will switch to it by 2026-12-27 12:00:00 UTC at the latest.",
  ]);
  expect(renewalLines({ fingerprintSha256: "AA", renewal: { ...renewal, waitingFor: [] } })[1]).toContain(
    "1 of 1 partners have the new certificate. The node",
  );
});
