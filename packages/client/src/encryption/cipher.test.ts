import { createDecipheriv, randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { Cipher } from "./cipher.js";

const KEY = Uint8Array.from({ length: 32 }, (_, at) => at);
const cipher = new Cipher(KEY, randomBytes);

test.for(["", "\ufeffZoë 😀", "half \ud83d", Uint8Array.of(0, 255)])("a row is kept exactly (%#)", (row) => {
  expect(cipher.open("a", cipher.seal("a", row))).toEqual(row);
  expect(cipher.seal("a", row)).not.toEqual(cipher.seal("a", row));
});

test("a row does not open after any change, as another row, or with another key", () => {
  const sealed = cipher.seal("a", "Tea");
  for (const at of sealed.keys()) {
    expect(cipher.open("a", sealed.with(at, (sealed[at] as number) ^ 1))).toBeUndefined();
    expect(cipher.open("a", sealed.subarray(0, at))).toBeUndefined();
  }
  expect([cipher.open("b", sealed), new Cipher(KEY.toReversed(), randomBytes).open("a", sealed)]).toEqual([
    undefined,
    undefined,
  ]);
});

test("only its key reveals a name", () => {
  const hidden = cipher.hide("name");
  expect([cipher.reveal(hidden), cipher.hide("name")]).toEqual(["name", hidden]);
  expect(new Cipher(KEY.toReversed(), randomBytes).reveal(hidden)).toBeUndefined();
  for (const length of [0, 7, 16, 48]) expect(cipher.reveal(new Uint8Array(length))).toBeUndefined();
});

test("OpenSSL derives the same key, and decrypts a row", () => {
  // openssl kdf -keylen 32 -kdfopt mac:CMAC -kdfopt cipher:AES-256-CBC \
  //   -kdfopt hexkey:KEY -kdfopt "salt:concordat rows" KBKDF
  const rowKey = Buffer.from("040c36acb354c9f6cfbf0de1b470e2f4e6bcf2057f5c867a49cc9571c19bd7db", "hex");
  const sealed = cipher.seal("head", "Tea");
  const decipher = createDecipheriv("aes-256-gcm", rowKey, sealed.subarray(1, 13));
  decipher.setAAD(Buffer.from("0head")).setAuthTag(sealed.subarray(-16));
  expect(Buffer.concat([decipher.update(sealed.subarray(13, -16)), decipher.final()]).toString()).toBe("Tea");
});
