import { beforeEach, expect, it } from "vitest";
import { Invitations } from "./invitations.js";
import { type JoinContext, joinProof } from "./join-proof.js";
import { type JoinToken, joinTokenId } from "./join-token.js";
import { memberSecret } from "./member-key.js";

const bytes = (fill: number): Uint8Array => new Uint8Array(32).fill(fill);
const nowMs = 1_800_000_000_000;
const token: JoinToken = { origin: "repl://a:1", fingerprint: bytes(1), secret: bytes(2), expiresAtMs: nowMs + 60_000 };
const id = joinTokenId(token.secret);
const context: JoinContext = {
  exported: bytes(3),
  fingerprint: bytes(4),
  origin: "repl://b:1",
  key: memberSecret(bytes(5)).key,
};
const proof = joinProof(token.secret, context);

let invitations: Invitations;
beforeEach(() => {
  invitations = new Invitations();
  invitations.add(token, { role: "writer" }, nowMs);
});

it("an invitation admits only the first node that proves knowledge of the secret, and allows that node to retry", () => {
  const redeemed = invitations.redeem(id, proof, context, nowMs);
  expect(redeemed?.terms).toEqual({ role: "writer" });
  expect(redeemed?.take()).toBe(true);
  expect(invitations.redeem(id, proof, context, nowMs)).toBeDefined();
  const thief = { ...context, fingerprint: bytes(9) };
  expect(invitations.redeem(id, joinProof(token.secret, thief), thief, nowMs)).toBeUndefined();
  expect(invitations.list(nowMs)).toMatchObject([{ usedBy: "repl://b:1" }]);
});

it.each<[string, Partial<JoinContext>]>([
  ["connection", { exported: bytes(9) }],
  ["certificate", { fingerprint: bytes(9) }],
  ["origin", { origin: "repl://c:1" }],
  ["member key", { key: memberSecret(bytes(9)).key }],
])("rejects a proof that was made for a different %s, without consuming the invitation", (_, other) => {
  expect(invitations.redeem(id, proof, { ...context, ...other }, nowMs)).toBeUndefined();
  expect(invitations.redeem(id, proof, context, nowMs)).toBeDefined();
});

it("an invitation cannot be used after it expires or is revoked", () => {
  expect(invitations.redeem(id, proof, context, token.expiresAtMs)).toBeUndefined();
  expect(invitations.list(nowMs)).toEqual([]);
  const { id: name } = invitations.add(token, {}, nowMs);
  expect(invitations.revoke(name)).toBe(true);
  expect(invitations.redeem(id, proof, context, nowMs)).toBeUndefined();
});

it("rate-limits invalid proofs, and accepts the valid proof again after a minute", () => {
  for (let count = 0; count < 60; count += 1) invitations.redeem(id, bytes(0), context, nowMs);
  expect(invitations.redeem(id, proof, context, nowMs)).toBeUndefined();
  invitations.add({ ...token, expiresAtMs: nowMs + 600_000 }, {}, nowMs);
  expect(invitations.redeem(id, proof, context, nowMs + 60_001)).toBeDefined();
});
