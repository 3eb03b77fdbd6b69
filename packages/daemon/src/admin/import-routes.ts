import { strictText } from "@concordat/config";
import { Problem } from "@concordat/http-api";
import { parseJson } from "@concordat/http-api/json";
import { noteUnchangedImport } from "@concordat/import/internal";
import {
  type ImportedRows,
  importRows,
  listImports,
  RowSearch,
  readImportRequest,
  textsAmong,
  undoImport,
  withNotes,
} from "@concordat/import/write";
import type { Replica, Uuid } from "@concordat/replica";
import { type Context, Hono } from "hono";

/** An import's search index is discarded after this much idle time, and is rebuilt if more rows arrive. */
const SEARCH_IDLE_MS = 60_000;

/**
 * Creates the routes that `concordat import` uses to write rows and to undo imports.
 *
 * @param ready a promise that every request waits for
 */
export const importRoutes = (replica: Replica, ready?: Promise<void>): Hono => {
  const app = new Hono();
  const searches = new Map<string, { readonly search: RowSearch; readonly idle: NodeJS.Timeout }>();
  const write = async ({ req }: Context): Promise<ImportedRows> => {
    const request = readImportRequest(parseJson(strictText(new Uint8Array(await req.arrayBuffer()))));
    const name = `${request.attempt ?? request.id} ${request.key} ${request.restarts}`;
    // The search index expires on a timer, because dry runs and interrupted imports never report that they have ended.
    const known = searches.get(name) ?? {
      search: await RowSearch.open(replica, request),
      idle: setTimeout(() => searches.delete(name), SEARCH_IDLE_MS).unref(),
    };
    searches.set(name, known);
    known.idle.refresh();
    return importRows(replica, request, known.search);
  };
  const knownId = async ({ req }: Context): Promise<Uuid> => {
    const found = (await listImports(replica)).find(({ id }) => id === req.param("id"));
    if (found) return found.id;
    throw new Problem("route_not_found", `No import with the ID ${req.param("id")} was found.`);
  };
  app.use("/imports/*", async (_, next) => {
    await ready;
    await next();
  });
  app.get("/imports", async (c) => c.json(await listImports(replica)));
  app.post("/imports/rows", async (c) => c.json(await write(c)));
  app.post("/imports/texts", async (c) => c.json(await textsAmong(replica, await c.req.json(), c.req.query("kind"))));
  app.post("/imports/unchanged", async (c) => {
    const { file = "-", kind, print } = c.req.query();
    await noteUnchangedImport(replica, { file, kind, print });
    return c.json({});
  });
  app.post("/imports/:id/end", async (c) => {
    const id = await knownId(c);
    await withNotes(replica, (notes) => notes.noteRun({ id, isComplete: true, print: c.req.query("print") }));
    return c.json({});
  });
  app.post("/imports/:id/undo", async (c) => c.json(await undoImport(replica, await knownId(c))));
  return app;
};
