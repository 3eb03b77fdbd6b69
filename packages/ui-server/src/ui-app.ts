import { isLoopbackName, refuseWebPages } from "@concordat/http-api";
import { Problem, problemResponse } from "@concordat/json";
import { describeFailure } from "@concordat/system";
import { Hono, type MiddlewareHandler } from "hono";
import { bodyLimit } from "hono/body-limit";
import { getCookie, setCookie } from "hono/cookie";
import { HTTPException } from "hono/http-exception";
import { sameOriginOnly } from "./same-origin.js";
import { SentTransactions } from "./sent-transactions.js";
import { adminRoutes } from "./ui-admin.js";
import type { UiFiles } from "./ui-files.js";
import { uiHeaders } from "./ui-headers.js";
import { importRoutes } from "./ui-import.js";
import { isSame, type UiSessions } from "./ui-session.js";
import type { UiSource } from "./ui-source.js";
import { tableResponse } from "./ui-table.js";

export interface UiAppOptions {
  /**
   * The secret first segment of every path. The cookie is scoped to this path, so the browser never sends it to another
   * server.
   */
  readonly folder: string;
  /** The secret with which another `concordat ui` process of the same user can request a new link. */
  readonly key: string;
  readonly session: UiSessions;
  readonly files: UiFiles;
  readonly source: UiSource;
  readonly nowMs: () => number;
  /** The clock for session expiry, which stops while the machine is asleep. */
  readonly awakeMs: () => number;
  /** Called when a link is accepted or rejected. */
  readonly onEntry: (entry: "entered" | "refused") => void;
}

const COOKIE = "concordat_ui";

/**
 * Creates the web UI's HTTP application. It serves the static files and exchanges a link token for a session. With a
 * session, it also serves the overview, the data API and CSV exports. For a daemon, it also serves configuration
 * reloads and some admin routes. Errors are returned as problem+json.
 */
export const createUiApp = (options: UiAppOptions): Hono => {
  const { folder, key, session, files, source, nowMs, awakeMs, onEntry } = options;
  const app = new Hono();
  app.use(uiHeaders);
  app.use(async (context, next) => {
    await next();
    context.res.headers.set("Cache-Control", "no-store");
  });
  app.use(async ({ req }, next) => {
    refuseWebPages(req.raw, isLoopbackName);
    await next();
  });
  const page = new Hono();

  page.post("/session", sameOriginOnly, bodyLimit({ maxSize: 1_024 }), async (context) => {
    const secret = session.exchange(await context.req.text(), awakeMs());
    onEntry(secret === undefined ? "refused" : "entered");
    if (secret === undefined)
      throw new HTTPException(403, { message: "This link has already been used or has expired." });
    setCookie(context, COOKIE, secret, { path: `/${folder}/`, httpOnly: true, sameSite: "Strict" });
    return context.body(null, 204);
  });

  page.post("/link", sameOriginOnly, bodyLimit({ maxSize: 1_024 }), async (context) => {
    if (!isSame(await context.req.text(), key)) throw new HTTPException(403, { message: "The key is not valid." });
    return context.text(session.newLink(awakeMs()));
  });

  /** Strips the UI's path prefix from a request, so that it can be passed to the data API. */
  const below = (request: Request): Request => {
    const url = new URL(request.url);
    url.pathname = url.pathname.slice(`/${folder}/api`.length);
    return new Request(url, request);
  };

  const api = new Hono();
  api.use(sameOriginOnly, async (context, next) => {
    if (!session.accepts(getCookie(context, COOKIE) ?? "", awakeMs())) {
      throw new HTTPException(401, { message: "The session is missing or has expired." });
    }
    await next();
  });
  if (source.isReadOnly) api.use(refuseWrites);
  api.get("/overview", async (context) => context.json(await source.overview(nowMs())));
  api.get("/table", ({ req }) => tableResponse(source, new URL(req.url).searchParams));
  const dataLimit = bodyLimit({ maxSize: DATA_BYTES_MAX });
  const sent = new SentTransactions();
  api.all("/v1/transactions", dataLimit, async ({ req }) => {
    const [id, request] = [req.header("Idempotency-Key"), below(req.raw)];
    if (id === undefined || req.method !== "POST") return source.data(request);
    // The copy has no abort signal, so that the node's response arrives even if the browser has disconnected.
    const copy = new Request(request.url, { method: "POST", headers: request.headers, body: await request.text() });
    return sent.sendOnce(id, async () => source.data(copy));
  });
  api.get(
    "/sent/:id",
    ({ req }) => sent.find(req.param("id")) ?? problem(404, "not_found", "No transaction was received with this ID."),
  );
  for (const path of DATA) api.all(path, dataLimit, ({ req }) => source.data(below(req.raw)));
  if (source.importTarget) api.route("/imports", importRoutes(source.importTarget));
  if (source.reload)
    api.route(
      "/",
      adminRoutes(source, source.reload, (request) => source.data(below(request))),
    );

  page.route("/api", api);

  page.get("*", ({ req }) => {
    const file = files.get(req.path.slice(folder.length + 2) || "index.html");
    if (file === undefined) throw new HTTPException(404, { message: "Nothing exists at this path." });
    return new Response(file.bytes, { headers: { "Content-Type": file.contentType } });
  });
  app.route(`/${folder}`, page);
  app.notFound(() => problem(404, "not_found", "Nothing exists at this path."));
  app.onError((error) => {
    if (error instanceof Problem) return problemResponse(error);
    if (error instanceof HTTPException) return problem(error.status, "refused", error.message);
    const { code, message, remedy } = describeFailure(error);
    return problem(code === "daemon_not_running" || code === "daemon_gone" ? 503 : 502, code, message, remedy);
  });
  return app;
};

/** The data API routes that are passed to the node unchanged. */
const DATA = [
  "/v1/entries",
  "/v1/entries/*",
  "/v1/changes",
  "/v1/conflicts",
  "/v1/conflicts/*",
  "/v1/schema",
  "/v1/kinds",
  "/v1/export",
  "/v1/history",
  "/v1/history/*",
  "/v1/reverts",
];

/** The request size limit, which is the same as the data API's. */
const DATA_BYTES_MAX = 16 * 1024 * 1024;

const refuseWrites: MiddlewareHandler = async ({ req }, next) => {
  if (req.method !== "GET") throw new Problem("read_only", "The web UI was opened in read-only mode.");
  await next();
};

const problem = (status: number, code: string, detail: string, remedy?: string): Response =>
  new Response(JSON.stringify({ type: `urn:concordat:error:${code}`, status, detail, remedy }), {
    status,
    headers: { "Content-Type": "application/problem+json" },
  });
