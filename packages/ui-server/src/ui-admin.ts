import { Problem } from "@concordat/json";
import { Hono } from "hono";
import { bodyLimit } from "hono/body-limit";
import type { UiSource } from "./ui-source.js";

/** The routes of the admin API that the web UI needs. No other admin request is forwarded. */
const ADMIN: readonly (readonly ["GET" | "POST" | "DELETE", string])[] = [
  ["POST", "/refresh"],
  ["POST", "/renew-certificate"],
  ["POST", "/pause"],
  ["POST", "/resume"],
  ["POST", "/invitations"],
  ["DELETE", "/invitations/:id"],
  ["POST", "/rules"],
  ["POST", "/members/approve"],
  ["POST", "/members/areas"],
  ["POST", "/members/promote"],
  ["POST", "/members/remove"],
  ["POST", "/members/rename"],
  ["POST", "/members/retire"],
  ["POST", "/members/set"],
  ["GET", "/areas"],
  ["GET", "/backups"],
  ["POST", "/backups"],
  ["GET", "/tokens"],
  ["POST", "/tokens"],
  ["DELETE", "/tokens/:name"],
];

const ADMIN_BYTES_MAX = 65_536;

/**
 * Creates the routes that administer a daemon. They rely on the session and origin checks of the application that
 * mounts them.
 *
 * @param forward passes a request on to the daemon
 */
export const adminRoutes = (
  source: UiSource,
  reload: NonNullable<UiSource["reload"]>,
  forward: (request: Request) => Promise<Response>,
): Hono => {
  const app = new Hono();
  app.post("/reload", async (context) =>
    context.json(await reload({ dryRun: context.req.query("dry-run") === "true" })),
  );
  for (const [method, path] of ADMIN)
    app.on(method, `/v1/admin${path}`, bodyLimit({ maxSize: ADMIN_BYTES_MAX }), ({ req }) => forward(req.raw));
  // Only the file name is passed on, so that a browser can never ask for a backup with the node's private keys.
  app.get("/backup", ({ req }) => {
    // A backup also contains deleted data, which a read-only session cannot otherwise see in full.
    if (source.isReadOnly) throw new Problem("read_only", "Backups cannot be downloaded in read-only mode.");
    const name = req.query("name");
    if (name !== undefined && !/^\w[\w.-]*$/.test(name))
      throw new Problem("invalid_parameter", `${JSON.stringify(name)} is not the name of a backup.`);
    const path = name === undefined ? "backup" : `backups/${name}`;
    return source.data(new Request(`http://localhost/v1/admin/${path}`, { signal: req.raw.signal }));
  });
  return app;
};
