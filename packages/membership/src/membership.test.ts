import { describe, expect, it } from "vitest";
import { admitMember } from "./admit-member.js";
import { describeMember } from "./describe-member.js";
import { answerIntroduction, introduce } from "./introduction.js";
import { type MemberSecret, memberSecret } from "./member-key.js";
import { membersOf } from "./members.js";
import { foundMembership, type Membership, withStatements } from "./membership.js";
import { partnersOf } from "./partners.js";
import { removeMember } from "./remove-member.js";
import type { Role, Statement } from "./statement.js";
import { readStatement, signStatement } from "./statement-bytes.js";

const [founder, second, third, fourth] = [1, 2, 3, 4].map((fill) => memberSecret(new Uint8Array(32).fill(fill))) as [
  MemberSecret,
  MemberSecret,
  MemberSecret,
  MemberSecret,
];
const certificateOf = (secret: MemberSecret, renewal = 0): Uint8Array => Uint8Array.of(renewal, ...secret.seed);

const admitted = (membership: Membership, by: MemberSecret, secret: MemberSecret, role: Role): Membership => {
  const admission = admitMember(membership, by, { key: secret.key, role }, 1_000);
  const whereabouts = { origin: `repl://${secret.key.slice(0, 8)}:1`, certificates: [certificateOf(secret)] };
  return withStatements(
    membership,
    [...admission, describeMember(membership, secret, whereabouts, 1_000)].filter((one) => one !== undefined),
  );
};

const founded = foundMembership(founder.key);
const three = admitted(admitted(founded, founder, second, "administrator"), second, third, "writer");
const rolesIn = (membership: Membership) =>
  Object.fromEntries(membersOf(membership).members.map(({ key, role }) => [key, role]));

describe("members", () => {
  it("the member list does not depend on the order in which statements arrive", () => {
    const statements = [...three.statements.values()];
    const backwards = withStatements(founded, [...statements].reverse());
    expect(backwards.digest).toBe(three.digest);
    expect(rolesIn(three)).toEqual({
      [founder.key]: "administrator",
      [second.key]: "administrator",
      [third.key]: "writer",
    });
  });

  it("members remain in the cluster when the administrator that admitted them is removed", () => {
    const removed = withStatements(three, [removeMember(three, founder, second.key, 2_000)]);
    expect(rolesIn(removed)).toEqual({ [founder.key]: "administrator", [third.key]: "writer" });
  });

  it("an administrator can still admit members after the founder is removed", () => {
    const removed = withStatements(three, [removeMember(three, second, founder.key, 2_000)]);
    expect(rolesIn(admitted(removed, second, fourth, "writer"))).toEqual({
      [second.key]: "administrator",
      [third.key]: "writer",
      [fourth.key]: "writer",
    });
  });
});

describe("a removed member", () => {
  const removed = withStatements(three, [removeMember(three, founder, second.key, 2_000)]);

  it("a removed administrator cannot admit a member, even through a node that missed the removal", () => {
    const away = admitted(three, second, fourth, "administrator");
    const met = withStatements(removed, away.statements.values());
    expect(membersOf(met).members.map(({ key }) => key)).not.toContain(fourth.key);
    expect(membersOf(met).waiting).toEqual([fourth.key]);
  });

  it("a removed member's certificates are rejected, even if server.toml pins them", () => {
    const table = { origin: "repl://old:1", certificates: [certificateOf(second)], type: "mutual-pull" } as const;
    const origins = (membership: Membership) =>
      partnersOf(membersOf(membership), founder.key, [table]).map(({ origin }) => origin);
    expect(origins(three)).toContain("repl://old:1");
    expect(origins(removed)).not.toContain("repl://old:1");
  });

  it("a removed member cannot be admitted again or publish a profile", () => {
    expect(() => admitMember(removed, founder, { key: second.key, role: "writer" }, 3_000)).toThrow(
      /permanently removed/,
    );
    const renewed = { origin: "repl://new:1", certificates: [certificateOf(second, 1)] };
    const said = describeMember(removed, second, renewed, 3_000) as Statement;
    expect(withStatements(removed, [said])).toBe(removed);
  });
});

describe("an introduction", () => {
  const renewed = withStatements(three, [
    describeMember(
      three,
      third,
      { origin: "repl://moved:1", certificates: [certificateOf(third, 1)] },
      5_000,
    ) as Statement,
  ]);

  it("a node learns a member's new certificate from that member's introduction", () => {
    const answer = answerIntroduction(three, introduce(renewed, third.key), certificateOf(third, 1));
    expect(answer).toMatchObject({ kind: "member", membership: { digest: renewed.digest } });
  });

  it("an introduction reveals nothing to a non-member, even if the non-member has copied a member's statements", () => {
    expect(answerIntroduction(three, introduce(renewed, third.key), certificateOf(fourth))).toEqual({
      kind: "stranger",
    });
    const own = admitted(foundMembership(fourth.key), fourth, fourth, "administrator");
    expect(answerIntroduction(three, introduce(own, fourth.key), certificateOf(fourth))).toEqual({ kind: "stranger" });
  });
});

it("rejects a statement that its author has not signed", () => {
  const content = {
    kind: "admission",
    author: founder.key,
    subject: fourth.key,
    role: "writer",
    joinedAtMs: 1,
  } as const;
  const forged = signStatement({ key: founder.key, seed: fourth.seed }, content);
  expect(() => readStatement(forged.bytes)).toThrow(expect.objectContaining({ code: "statement_signature" }));
  expect(readStatement(signStatement(founder, content).bytes).content).toEqual(content);
});
