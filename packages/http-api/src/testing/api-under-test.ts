import type { EntryJson } from "@concordat/json";
import { entryPageShape, entryShape } from "@concordat/json";
import { type Log, openReplica, type Replica, type ReplicaOptions, SILENT_LOG } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import type { Hono } from "hono";
import * as v from "valibot";
import { onTestFinished } from "vitest";
import { createApi } from "../api.js";
import { conflictPageShape, conflictShape, resolvedConflictShape } from "../conflict/conflict-shape.js";
import { entryPlanShape } from "../entry/plan-shape.js";
import { kindPageShape, schemaShape, totalsShape } from "../entry/schema-shape.js";
import { deletedPageShape, historyPageShape, pastEntryShape, revertOutcomeShape } from "../history/history-shape.js";
import type { ApiMetrics, ApiOptions } from "../routes/api-context.js";

/** The API on an in-memory replica, which is closed after the test. */
export interface ApiUnderTest {
  readonly app: Hono;
  readonly replica: Replica;
  /** The event names of all logged errors. */
  readonly errors: readonly string[];
  /** Sends `body` as JSON, or unchanged if it is a string. */
  send(method: string, path: string, body?: unknown, headers?: Readonly<Record<string, string>>): Promise<Response>;
  create(attributes: Readonly<Record<string, unknown>>): Promise<EntryJson>;
}

export const openApi = async (
  replicaOptions: Partial<ReplicaOptions> = {},
  apiOptions: Partial<ApiOptions> = {},
): Promise<ApiUnderTest> => {
  const errors: string[] = [];
  const log: Log = { ...SILENT_LOG, error: (event) => errors.push(event) };
  const replica = await openReplica({ storage: memoryStorage(), ...replicaOptions });
  onTestFinished(() => replica.close());
  const app = createApi({
    access: "unchecked",
    replica,
    metrics: NO_METRICS,
    sites: () => [],
    log,
    version: "1.2.3",
    ...apiOptions,
  });
  const send: ApiUnderTest["send"] = async (method, path, body, headers = {}) => {
    const answer = await app.request(path, {
      method,
      headers: { ...(body !== undefined && { "Content-Type": "application/json" }), ...headers },
      ...(body !== undefined && { body: typeof body === "string" ? body : JSON.stringify(body) }),
    });
    const [, shape] = answer.ok ? (ANSWERS.find(([route]) => route.test(`${method} ${path}`)) ?? []) : [];
    if (shape) v.parse(shape, await answer.clone().json());
    return answer;
  };
  const create: ApiUnderTest["create"] = async (attributes) =>
    (await (await send("POST", "/v1/entries", { attributes })).json()) as EntryJson;
  return { app, replica, errors, send, create };
};

/** The responses that every test validates against their declared schemas. */
const ANSWERS: readonly (readonly [RegExp, v.GenericSchema])[] = [
  [/^GET \/v1\/entries\?.*explain=true/, entryPlanShape],
  [/^GET \/v1\/entries(\?|$)/, entryPageShape],
  [/^GET \/v1\/history\/entries/, pastEntryShape],
  [/^GET \/v1\/history(\?|$)/, historyPageShape],
  [/^GET \/v1\/history\/deleted/, deletedPageShape],
  [/^POST \/v1\/reverts/, revertOutcomeShape],
  [/^(POST|GET|PUT|PATCH) \/v1\/entries/, entryShape],
  [/^GET \/v1\/schema$/, schemaShape],
  [/^GET \/v1\/kinds(\?|$)/, kindPageShape],
  [/^GET \/v1\/totals(\?|$)/, totalsShape],
  [/^GET \/v1\/conflicts(\?|$)/, conflictPageShape],
  [/^GET \/v1\/conflicts\//, conflictShape],
  [/^POST \/v1\/conflicts\//, resolvedConflictShape],
];

const NO_METRICS: ApiMetrics = { text: async () => "", observeRequest: () => undefined };

/** Checks that the response is a well-formed problem+json document, and returns its status, code and other fields. */
export const problemOf = async (response: Response): Promise<{ status: number; code: string; detail: string }> => {
  if (response.headers.get("Content-Type") !== "application/problem+json") {
    throw new Error(`Expected a problem+json response, but got status ${response.status}: ${await response.text()}`);
  }
  const { type, title, status, detail, ...members } = (await response.json()) as Record<string, string | number>;
  if (status !== response.status || !title || !detail) throw new Error(`The problem ${type} is incomplete.`);
  const code = String(type).replace("urn:concordat:error:", "");
  return { status: response.status, code, detail: String(detail), ...members };
};
