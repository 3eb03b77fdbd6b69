import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { encodeJoinToken, type JoinToken, readJoinToken } from "./join-token.js";
import { MembershipError } from "./membership-error.js";

const token: JoinToken = {
  origin: "repl://a.example:8444",
  fingerprint: Uint8Array.from({ length: 32 }, (_, at) => at),
  secret: Uint8Array.from({ length: 32 }, (_, at) => 255 - at),
  expiresAtMs: 1_800_000_000_000,
};
const text = encodeJoinToken(token);

const codeOf = (read: () => unknown): string | undefined => {
  try {
    read();
    return undefined;
  } catch (error) {
    if (error instanceof MembershipError) return error.code;
    throw error;
  }
};

describe("join tokens", () => {
  it("finds a join token in pasted text", () => {
    const half = text.length / 2;
    for (const pasted of [
      text,
      `  ${text}\n`,
      `concordat join "${text}" --origin repl://b:1`,
      `${text.slice(0, half)}\n  ${text.slice(half)}`,
      `"${text.slice(0, half)} ${text.slice(half)}" --origin repl://b:1`,
      `> ${text.slice(0, half)}\\\r\n> ${text.slice(half)}\r\n`,
    ]) {
      expect(readJoinToken(pasted)).toEqual(token);
    }
  });

  it("rejects a join token with a missing or changed character", async () => {
    const place = fc.integer({ min: 4, max: text.length - 2 });
    await fc.assert(
      fc.property(place, fc.constantFrom("A", "B", "7", "_", ""), (at, character) => {
        fc.pre(text[at] !== character);
        const changed = text.slice(0, at) + character + text.slice(at + 1);
        expect(codeOf(() => readJoinToken(changed))).toBe("token_altered");
      }),
    );
  });

  it("reports why text does not contain a usable join token", () => {
    expect(codeOf(() => readJoinToken("hello"))).toBe("not_a_token");
    expect(codeOf(() => readJoinToken("cj1_"))).toBe("token_altered");
    expect(codeOf(() => readJoinToken("cj2_AAAA"))).toBe("token_newer");
  });
});
