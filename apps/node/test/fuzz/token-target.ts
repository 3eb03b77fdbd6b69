import { generateKeyPairSync, sign } from "node:crypto";
import { jwtRights } from "@concordat/sync";
import { Refusal } from "@concordat/sync/internal";
import { onTestFinished } from "vitest";
import { signingKey, TestIssuer } from "../../../../scripts/testing/test-issuer.js";
import { type FuzzTarget, Violation } from "./fuzz-target.js";
import { damagedText } from "./text-damage.js";

const HEADER = '{"alg":"EdDSA","kid":"k","typ":"at+jwt"}';
const CLAIMS = '{"iss":"idm","aud":["till"],"sub":"ann","iat":1,"exp":99999999999,"realm":{"roles":["shop_7",7]}}';
const WORDS = ["null", "1e999", "[]", "{}", '"none"', '"crit":["b64"],', '"__proto__"', '{"toString":1}', "all"];

/** Damages a token's header or claims and then signs them, so that the input reaches the checks after the signature. */
export const openTokenTarget = async (): Promise<FuzzTarget> => {
  const [issuer, running] = [await TestIssuer.start(), new AbortController()];
  onTestFinished(() => running.abort());
  const key = signingKey("k", "EdDSA", generateKeyPairSync("ed25519"));
  issuer.keys = [key];
  const rights = { clerk: { claim: ["realm", "roles"], match: "shop_*", writes: ["shop-{match}"], kinds: ["sale"] } };
  const rightsOf = jwtRights({
    issuer: "idm",
    audience: "till",
    keys: `${issuer.url}/keys`,
    rights,
    signal: running.signal,
  });
  const read: FuzzTarget["read"] = async (input) => {
    const text = String(input)
      .split("|")
      .map((part) => Buffer.from(part).toString("base64url"))
      .join(".");
    const authorization = `Bearer ${text}.${sign(null, Buffer.from(text), key.privateKey).toString("base64url")}`;
    const { grants = [] } = await rightsOf(new Request("http://localhost/sync", { headers: { authorization } }));
    if (grants.every(({ reads }) => reads.every((area) => area.startsWith("shop-")))) return true;
    throw new Violation("A token has received an area that no rule grants.");
  };
  // The first case must not include the time to load the verifier and the keys.
  const headers = { authorization: `Bearer ${issuer.token()}` };
  await rightsOf(new Request("http://localhost/sync", { headers })).catch(() => undefined);
  return {
    name: "access tokens",
    share: 10,
    input: (random) => damagedText(`${HEADER}|${CLAIMS}`, random, WORDS, [HEADER, CLAIMS]),
    read,
    isRefusal: (error) => error instanceof Refusal,
  };
};
