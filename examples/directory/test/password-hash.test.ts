import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { hashPassword, matchesPassword, wrapLdapHash } from "../src/password-hash.js";

const [COMPOSED, DECOMPOSED] = ["caf\u00e9 au lait", "cafe\u0301 au lait"];

test("a hash names settings that meet OWASP's minimum, and matches every Unicode form of its password", async () => {
  const hash = await hashPassword(COMPOSED);
  expect(hash).toMatch(/^\$scrypt\$ln=14,r=8,p=5\$/);
  expect([await matchesPassword(DECOMPOSED, hash), await matchesPassword("cafe au lait", hash)]).toEqual([true, false]);
});

test("a hash with higher settings matches, although it needs more memory than Node.js allows by default", async () => {
  expect(await matchesPassword(COMPOSED, await hashPassword(COMPOSED, { ln: 16, r: 8, p: 1 }))).toBe(true);
});

test.each([
  ["{SHA}", "sha1", ""],
  ["{ssha512}", "sha512", "12345678"],
])("a wrapped %s hash matches its password, but not the old hash", async (scheme, digest, salt) => {
  const old = createHash(digest).update(COMPOSED).update(salt).digest();
  const ldapHash = scheme + Buffer.concat([old, Buffer.from(salt)]).toString("base64");
  const hash = (await wrapLdapHash(ldapHash)) ?? "";
  expect([await matchesPassword(DECOMPOSED, hash), await matchesPassword(ldapHash, hash)]).toEqual([true, false]);
});

test.each(["", "secret", "{SSHA}c2VjcmV0", "{CRYPT}*", "$scrypt$ln=14,r=8,p=5$c2FsdA$"])(
  "no password matches the hash %j",
  async (hash) => {
    expect([await matchesPassword("secret", hash), await wrapLdapHash(hash)]).toEqual([false, undefined]);
  },
);
