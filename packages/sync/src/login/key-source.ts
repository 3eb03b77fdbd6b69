// All network and file access of the log-in is in this file.
import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { type LoginSettings, strictText } from "@concordat/config";
import { isKeyFile, isSecureUrl } from "@concordat/config/internal";
import { messageOf } from "@concordat/replica/portable";
import { readKeptFile, writeKeptFile } from "@concordat/system/files";
import * as v from "valibot";
import type { PublicKey } from "./key-set.js";

/** Real documents have a few kilobytes. */
const DOCUMENT_BYTES_MAX = 2 ** 20;

const SAVED_FILE = "issuer-keys.json";
const SAVED = v.object({
  issuer: v.string(),
  url: v.optional(v.string()),
  fetchedAtMs: v.number(),
  keys: v.array(v.unknown()),
});

/** A failure to reach the issuer. Any other error means that the issuer has answered. */
export class Outage extends Error {}

/** The settings that determine where the keys come from. */
export type KeySource = Pick<LoginSettings, "issuer" | "keys">;

export interface FetchedKeys {
  readonly keys: readonly PublicKey[];
  /** The time according to the issuer's response. It only explains refusals, and never decides on a token. */
  readonly issuerTimeMs?: number | undefined;
}

export interface SavedKeys {
  readonly keys: readonly PublicKey[];
  readonly fetchedAtMs: number;
}

const importKeys = async (set: unknown): Promise<PublicKey[]> => (await import("./key-set.js")).importKeySet(set);

/** Reads a file with a JSON Web Key Set. Throws unless the set has a usable key. */
export const readKeyFile = async (path: string): Promise<PublicKey[]> => importKeys(parseJson(await readFile(path)));

/** Gets the issuer's current keys. Throws an `Outage` if the issuer is unreachable. */
export const fetchKeys = async ({ issuer, keys }: KeySource, signal: AbortSignal): Promise<FetchedKeys> => {
  if (keys !== undefined && isKeyFile(keys)) return { keys: await readKeyFile(keys) };
  const { headers, json } = await getJson(keys ?? (await discoverKeys(issuer, signal)), signal);
  const issuerTimeMs = Date.parse(headers.get("date") ?? "") + 1_000 * Number(headers.get("age"));
  return { keys: await importKeys(json), issuerTimeMs: issuerTimeMs || undefined };
};

/** Returns the URL of the key set (OpenID Connect Discovery 1.0, section 4). */
const discoverKeys = async (issuer: string, signal: AbortSignal): Promise<string> => {
  const url = `${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`;
  const { issuer: named, jwks_uri: keys } = Object((await getJson(url, signal)).json);
  const quote = (value: unknown): string => String(JSON.stringify(value)).slice(0, 200);
  if (named !== issuer) throw new Error(`${url} names the issuer ${quote(named)}`);
  // A remote issuer must not direct the node to a plain HTTP service on the node's own machine.
  if (typeof keys === "string" && isSecureUrl(keys) && (/^https:/i.test(keys) || /^http:/i.test(issuer))) return keys;
  throw new Error(`the jwks_uri in ${url} must be an https URL, but is ${quote(keys)}`);
};

const getJson = async (url: string, signal: AbortSignal): Promise<{ json: unknown; headers: Headers }> => {
  const throwOutage = (error: Error): never => {
    const { code, message } = Object(error.cause);
    throw new Outage(
      `${url} ${signal.aborted ? "timed out" : `is unreachable (${message || code || messageOf(error)})`}`,
    );
  };
  const accept = "application/json, application/jwk-set+json";
  const { body, headers, status } = await fetch(url, { headers: { accept }, redirect: "manual", signal }).catch(
    throwOutage,
  );
  if (status !== 200) throw new (status >= 500 ? Outage : Error)(`${url} returned status ${status}`);
  const bytes = await readLimited(body).catch(throwOutage);
  if (bytes === undefined) throw new Error(`${url} returned more than ${DOCUMENT_BYTES_MAX} bytes`);
  const json = parseJson(bytes);
  if (json === undefined)
    throw new Outage(`${url} did not return JSON, so a captive portal or a maintenance page may have answered`);
  return { json, headers };
};

const readLimited = async (body: Response["body"]): Promise<Uint8Array | undefined> => {
  const bytes = new Uint8Array(DOCUMENT_BYTES_MAX);
  let length = 0;
  for await (const chunk of body ?? []) {
    if (length + chunk.length > bytes.length) return undefined;
    bytes.set(chunk, length);
    length += chunk.length;
  }
  return bytes.subarray(0, length);
};

/** A syntax error would quote the text, which may be a private key. */
const parseJson = (bytes: Uint8Array): unknown => {
  try {
    return JSON.parse(strictText(bytes));
  } catch {
    return undefined;
  }
};

/** Returns the keys that `saveKeys` has saved, unless they come from another issuer or another URL. */
export const loadKeys = async (directory: string, { issuer, keys: url }: KeySource): Promise<SavedKeys | undefined> => {
  const unreadable = { code: "bad_configuration", remedy: "Delete the file." } as const;
  const saved = await readKeptFile(join(directory, SAVED_FILE), "issuerKeys", v.parser(SAVED), unreadable);
  return saved?.issuer === issuer && saved.url === url
    ? { keys: await importKeys(saved), fetchedAtMs: saved.fetchedAtMs }
    : undefined;
};

export const saveKeys = async (
  directory: string,
  { issuer, keys: url }: KeySource,
  { fetchedAtMs, keys }: SavedKeys,
): Promise<void> => {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const content = { issuer, url, fetchedAtMs, keys: [...new Set(keys.map(({ jwk }) => jwk))] };
  await writeKeptFile(join(directory, SAVED_FILE), "The public keys that verify users' access tokens.", content);
};
