import { expect, it } from "vitest";
import { type InvitationForm, inviteRequest, inviteTwin } from "./invitation.js";

const FORM: InvitationForm = {
  type: "site",
  isOutboundOnly: false,
  name: "basel",
  reads: "all, basel",
  writes: "basel",
  gives: "shop-*",
  attribute: "",
  expectEvery: "1d",
  ttl: "15m",
  requiresApproval: false,
};

it("includes the site's areas in a site invitation", () => {
  const areas = { reads: ["all", "basel"], writes: ["basel"], gives: ["shop-*"] };
  expect(inviteRequest(FORM)).toEqual({ name: "basel", ...areas, expectEveryMs: 86_400_000, ttlMs: 900_000 });
  expect(inviteTwin(FORM)?.("")).toBe(
    "concordat invite --name basel --reads all,basel --writes basel --gives 'shop-*' --expect-every 1d --ttl 15m",
  );
});

it("allows a site to move entries only if the form lists destination areas", () => {
  expect(inviteRequest({ ...FORM, gives: " " }).gives).toEqual([]);
  expect(inviteTwin({ ...FORM, gives: "" })?.("")).toContain("--gives none");
});

it("never creates a full node invitation for a site that has no areas", () => {
  const empty = { ...FORM, reads: " , " };
  expect(inviteRequest(empty).reads).toEqual([]);
  expect(inviteTwin(empty)).toBeUndefined();
});

it("ignores hidden form fields that belong to another node type", () => {
  expect(inviteRequest({ ...FORM, type: "reader" })).toEqual({ readOnly: true, ttlMs: 900_000 });
  expect(inviteRequest({ ...FORM, type: "full", isOutboundOnly: true })).toEqual({ name: "basel", ttlMs: 900_000 });
});
