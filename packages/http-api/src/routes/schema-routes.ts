import type { Hono } from "hono";
import { entryLines } from "../entry/entry-lines.js";
import { kindPage } from "../entry/kind-page.js";
import { schemaToJson } from "../entry/schema-json.js";
import { filterOf, SELECTION } from "../filter/filter-parameter.js";
import { invalidParameter, queryOf, queryWithList } from "../request/query-parameters.js";
import type { ApiContext } from "./api-context.js";
import { totalsToJson } from "./totals-json.js";

/** Registers the routes that describe the whole database: the schema, kinds, totals and the export. */
export const registerSchemaRoutes = (app: Hono, { replica }: ApiContext): void => {
  app.get("/v1/schema", () => Response.json(schemaToJson(replica)));
  app.get("/v1/kinds", async (context) => Response.json(await kindPage(replica, queryOf(context, "cursor").cursor)));
  app.get("/v1/totals", async (context) => {
    const { list, ...query } = queryWithList(context, "thenBy", "of", "by", "per", "timeZone", "kind", ...SELECTION);
    if (query.by === undefined && list.length > 0)
      throw invalidParameter("The thenBy parameter requires the by parameter, as in by=shop&thenBy=status.");
    const by = query.by === undefined ? [] : [query.by, ...list];
    return Response.json(
      await totalsToJson(replica, { ...query, by, filter: filterOf(query) }, context.req.raw.signal),
    );
  });
  app.get("/v1/export", async (context) => {
    const lines = await entryLines(replica, filterOf(queryOf(context, ...SELECTION)));
    return new Response(ReadableStream.from(lines), { headers: { "Content-Type": "application/x-ndjson" } });
  });
};
