import { createHash, randomBytes, scrypt, timingSafeEqual } from "node:crypto";

/** The settings of scrypt. `ln` is the binary logarithm of N. */
export interface ScryptCost {
  readonly ln: number;
  readonly r: number;
  readonly p: number;
}

/** One of OWASP's minimum settings, which needs 16 MiB. Each hash names its settings, so you can raise them. */
const COST: ScryptCost = { ln: 14, r: 8, p: 5 };
const MEMORY_BYTES_MAX = 2 ** 30;
const SALT_BYTES = 16;
const KEY_BYTES = 32;

/** Matches `$scrypt$ln=14,r=8,p=5$SALT$KEY`, which may be followed by the `$DIGEST$SALT` of a wrapped LDAP hash. */
const HASH = /^\$scrypt\$ln=(\d+),r=(\d+),p=(\d+)\$([^$]+)\$([^$]{43})(?:\$(sha(?:1|256|384|512))\$([^$]*))?$/;

/** Version 1.3 of this example stored only the salt and the key, and used the default settings of Node.js. */
const UNNAMED_HASH = /^[A-Za-z0-9+/]{64}$/;
const UNNAMED_COST: ScryptCost = { ln: 14, r: 8, p: 1 };

/** Hashes a password with scrypt and a random salt. The result has the PHC string format. */
export const hashPassword = (password: string, cost = COST): Promise<string> =>
  hashSecret(password.normalize("NFKC"), cost);

/**
 * Hashes OpenLDAP's `{SSHA}` or `{SHA}` hash, or one of their SHA-2 variants, again with scrypt. The password keeps
 * working, but the weak hash is not stored. Returns `undefined` for any other scheme.
 */
export const wrapLdapHash = async (ldapHash: string): Promise<string | undefined> => {
  const [, bits = "1", base64] = /^\{S?SHA(256|384|512)?\}([A-Za-z0-9+/]+=*)$/i.exec(ldapHash) ?? [];
  const bytes = Buffer.from(base64 ?? "", "base64");
  const { length } = createHash(`sha${bits}`).digest();
  if (bytes.length < length) return undefined;
  return `${await hashSecret(bytes.subarray(0, length), COST)}$sha${bits}$${encode(bytes.subarray(length))}`;
};

/** Returns whether `hash` is the hash of `password`. No password matches a hash in an unknown format. */
export const matchesPassword = async (password: string, hash: string): Promise<boolean> => {
  // Other software has hashed the password in whichever Unicode form the person's keyboard produced.
  const forms = [...new Set([password, password.normalize("NFC"), password.normalize("NFD")])];
  if (UNNAMED_HASH.test(hash)) {
    const bytes = Buffer.from(hash, "base64");
    return matchesAny(forms, bytes.subarray(0, SALT_BYTES), bytes.subarray(SALT_BYTES), UNNAMED_COST);
  }
  const [, ln, r, p, salt = "", key = "", digest, ldapSalt = ""] = HASH.exec(hash) ?? [];
  if (decode(key).length !== KEY_BYTES) return false;
  const secrets = digest
    ? forms.map((form) => createHash(digest).update(form).update(decode(ldapSalt)).digest())
    : [password.normalize("NFKC")];
  return matchesAny(secrets, decode(salt), decode(key), { ln: Number(ln), r: Number(r), p: Number(p) });
};

type Secret = string | Buffer;

const hashSecret = async (secret: Secret, cost: ScryptCost): Promise<string> => {
  const salt = randomBytes(SALT_BYTES);
  const key = await deriveKey(secret, salt, cost);
  return `$scrypt$ln=${cost.ln},r=${cost.r},p=${cost.p}$${encode(salt)}$${encode(key)}`;
};

const matchesAny = async (secrets: Secret[], salt: Buffer, key: Buffer, cost: ScryptCost): Promise<boolean> => {
  for (const secret of secrets) if (timingSafeEqual(await deriveKey(secret, salt, cost), key)) return true;
  return false;
};

const deriveKey = (secret: Secret, salt: Buffer, { ln, r, p }: ScryptCost): Promise<Buffer> =>
  new Promise((resolve, reject) =>
    scrypt(secret, salt, KEY_BYTES, { N: 2 ** ln, r, p, maxmem: MEMORY_BYTES_MAX }, (error, key) =>
      error ? reject(error) : resolve(key),
    ),
  );

const encode = (bytes: Buffer): string => bytes.toString("base64").replace(/=+$/, "");

const decode = (base64: string): Buffer => Buffer.from(base64, "base64");
