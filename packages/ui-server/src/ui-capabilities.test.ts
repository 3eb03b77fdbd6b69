import { expect, it } from "vitest";
import { capabilitiesOf, type DaemonFacts } from "./ui-capabilities.js";

const FULL = { readOnly: false };
const ADMINISTRATOR: DaemonFacts = {
  role: "administrator",
  isOutboundOnly: false,
  hasTokens: true,
};
const site = (...writes: string[]) => ({ ...FULL, site: { attribute: "area", reads: ["a"], writes, follows: "hq" } });

it("grants an administrator every capability, but none in read-only mode", () => {
  expect(Object.values(capabilitiesOf(FULL, false, ADMINISTRATOR))).not.toContain(false);
  const { isDaemon: _, ...readOnly } = capabilitiesOf(FULL, true, ADMINISTRATOR);
  expect(Object.values(readOnly)).not.toContain(true);
});

it("allows a standalone node to invite other nodes, but not a node that has joined as an ordinary member", () => {
  const invites = (facts: Partial<DaemonFacts>) => capabilitiesOf(FULL, false, { ...ADMINISTRATOR, ...facts }).invite;
  expect(invites({ role: "unjoined" })).toBe(true);
  expect(invites({ role: "unjoined", isOutboundOnly: true })).toBe(false);
  expect(invites({ role: "writer" })).toBe(false);
});

it("lets a site write only if it has a writable area, and never lets it change the schema", () => {
  const facts = { ...ADMINISTRATOR, role: "writer", isOutboundOnly: true } as const;
  expect(capabilitiesOf(site("a"), false, facts)).toMatchObject({ writeEntries: true, editSchema: false });
  expect(capabilitiesOf(site(), false, facts).writeEntries).toBe(false);
});

it("grants no administrative capabilities for a replica that is embedded in an application", () => {
  expect(capabilitiesOf(FULL, false)).toMatchObject({ writeEntries: true, operate: false, downloadBackup: false });
});
