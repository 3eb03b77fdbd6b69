import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { joinProof } from "./join-proof.js";
import { encodeJoinToken, joinTokenId, readJoinToken } from "./join-token.js";
import type { MemberKey } from "./member-key.js";
import { decodeMessage, encodeMessage, type Message } from "./service/message.js";
import { readStatement } from "./statement-bytes.js";

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");
const bytesOf = (hex: string): Uint8Array => new Uint8Array(Buffer.from(hex, "hex"));

/**
 * Converts values to the form used in the test vectors: bytes as hex, maps as lists of pairs, and absent fields
 * omitted.
 */
const plain = (value: unknown): unknown =>
  JSON.parse(
    JSON.stringify(value, (_, one) => {
      if (one instanceof Uint8Array) return { $bytes: hexOf(one) };
      return one instanceof Map ? [...one] : one;
    }),
  );

const path = new URL("../../protocol/vectors/membership.json", import.meta.url);
const vectors = JSON.parse(readFileSync(path, "utf8"));

describe("the test vectors of the membership protocol", () => {
  it.each<[string, { hex: string; content?: unknown; id?: string; error?: string }]>(
    vectors.statements.map((one: { name: string }) => [one.name, one]),
  )('matches the statement vector "%s"', (_, { hex, content, id, error }) => {
    if (error !== undefined) {
      expect(() => readStatement(bytesOf(hex))).toThrow(expect.objectContaining({ code: error }));
      return;
    }
    const statement = readStatement(bytesOf(hex));
    expect(plain(statement.content)).toEqual(content);
    expect(statement.id).toBe(id);
  });

  it("matches the vectors for a join token, its ID and its proof", () => {
    const { text, origin, fingerprint, secret, expires, id, proof } = vectors.token;
    const token = { origin, fingerprint: bytesOf(fingerprint), secret: bytesOf(secret), expiresAtMs: expires * 1_000 };
    expect(readJoinToken(text)).toEqual(token);
    expect(encodeJoinToken(token)).toBe(text);
    expect(hexOf(joinTokenId(token.secret))).toBe(id);
    const context = {
      exported: bytesOf(proof.exported),
      fingerprint: bytesOf(proof.fingerprint),
      origin: proof.origin,
      key: proof.key as MemberKey,
    };
    expect(hexOf(joinProof(token.secret, context))).toBe(proof.hmac);
  });

  it.each<[string, { hex: string; message: unknown }]>(
    vectors.messages.map((one: { message: { kind: string } }) => [one.message.kind, one]),
  )("matches the vector for the %s message", (_, { hex, message }) => {
    const decoded: Message = decodeMessage(bytesOf(hex));
    expect(plain(decoded)).toEqual(message);
    expect(hexOf(encodeMessage(decoded))).toBe(hex);
  });
});
