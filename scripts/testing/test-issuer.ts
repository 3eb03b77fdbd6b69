import { generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { onTestFinished } from "vitest";

interface KeyPair {
  readonly publicKey: KeyObject;
  readonly privateKey: KeyObject;
}

export interface SigningKey extends KeyPair {
  readonly kid: string | undefined;
  readonly alg: string;
}

export const signingKey = (
  kid: string | undefined,
  alg = "ES256",
  pair: KeyPair = generateKeyPairSync("ec", { namedCurve: "P-256" }),
): SigningKey => ({ kid, alg, ...pair });

/** An issuer on loopback that signs any token and fails on request. It shares no code with the verifier. */
export class TestIssuer {
  url = "";
  keys = [signingKey("first")];
  /** The number of requests for the discovery document. */
  attempts = 0;
  /** Overrides fields of the discovery document. */
  discovery: object = {};
  /** Answers all requests instead of the issuer. */
  fault: ((response: ServerResponse) => void) | undefined;
  nowMs = (): number => Date.now();

  /** Starts an issuer that stops at the end of the test. */
  static async start(): Promise<TestIssuer> {
    const issuer = new TestIssuer();
    const server = createServer(({ url }, response) => {
      const isDiscovery = url === "/realm/.well-known/openid-configuration";
      if (isDiscovery) issuer.attempts += 1;
      if (issuer.fault && url !== "/moved") return issuer.fault(response);
      const discovery = { issuer: issuer.url, jwks_uri: `${issuer.url}/keys`, ...issuer.discovery };
      response.setHeader("date", new Date(issuer.nowMs()).toUTCString()).setHeader("connection", "close");
      response.end(JSON.stringify(isDiscovery ? discovery : issuer.keySet));
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => server.close().closeAllConnections());
    issuer.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/realm`;
    return issuer;
  }

  get keySet(): { readonly keys: object[] } {
    return { keys: this.keys.map(({ kid, publicKey }) => ({ ...publicKey.export({ format: "jwk" }), kid })) };
  }

  disconnect(): void {
    this.fault = (response) => response.destroy();
  }

  /** Signs a token for the user "ann" and the audience "till" that lasts 15 minutes. */
  token(claims: object = {}, header: object = {}, { alg, kid, privateKey } = this.keys[0] as SigningKey): string {
    const iat = Math.floor(this.nowMs() / 1_000);
    const usual = { iss: this.url, aud: "till", sub: "ann", iat, exp: iat + 900, scope: "openid shop_7" };
    const parts = [
      { alg, kid, typ: "at+jwt", ...header },
      { ...usual, ...claims },
    ];
    const text = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
    const key = { key: privateKey, dsaEncoding: "ieee-p1363" } as const;
    return `${text}.${sign(alg === "EdDSA" ? null : "sha256", Buffer.from(text), key).toString("base64url")}`;
  }
}
