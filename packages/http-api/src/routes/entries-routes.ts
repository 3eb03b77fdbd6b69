import { entryToJson } from "@concordat/json";
import { declaredKinds, type Replica } from "@concordat/replica";
import type { Hono } from "hono";
import { ofKind } from "../entry/kind-page.js";
import { type ListPageOptions, listPage } from "../entry/list-page.js";
import type { Sorting } from "../entry/sorted-pages.js";
import { writeEntry } from "../entry/write-entry.js";
import { filterOf } from "../filter/filter-parameter.js";
import { HTTP_LIMITS } from "../request/http-limits.js";
import { invalidParameter, limitOf, queryOf } from "../request/query-parameters.js";
import { uuidParameter } from "../request/uuid-parameter.js";
import type { ApiContext } from "./api-context.js";
import { readEntryBody } from "./entry-body.js";

const PATH = "/v1/entries";

export const registerEntriesRoutes = (app: Hono, { replica, bodyBytesMax }: ApiContext): void => {
  app.post(PATH, async (context) => {
    return writeEntry(replica, context.req.raw, { op: "create", ...(await readEntryBody(context, bodyBytesMax)) });
  });

  app.get(PATH, async (context) => {
    const query = queryOf(context, "kind", "filter", "search", "sort", "missing", "limit", "cursor", "uuids");
    if (query.uuids !== undefined) return entriesResponse(replica, query.uuids, Object.keys(query).length > 1);
    const page = await listPage(replica, listParameters(query, replica), HTTP_LIMITS.pageCharactersMax);
    return new Response(page, { headers: { "Content-Type": "application/json" } });
  });
};

/** Responds with the requested entries that exist, in the requested order. */
const entriesResponse = async (replica: Replica, text: string, hasOthers: boolean): Promise<Response> => {
  if (hasOthers) throw invalidParameter("uuids cannot be combined with other parameters.");
  const uuids = text.split(",").map(uuidParameter);
  if (uuids.length > HTTP_LIMITS.uuidsMax)
    throw invalidParameter(`uuids accepts at most ${HTTP_LIMITS.uuidsMax} comma-separated UUIDs.`);
  const entries = await replica.getMany(uuids);
  return Response.json({ entries: entries.flatMap((entry) => (entry ? [entryToJson(entry)] : [])) });
};

interface ListQuery {
  readonly kind?: string;
  readonly filter?: string;
  readonly search?: string;
  readonly sort?: string;
  readonly missing?: string;
  readonly limit?: string;
  readonly cursor?: string;
}

const listParameters = ({ cursor, limit, missing, sort, ...query }: ListQuery, replica: Replica): ListPageOptions => {
  const filter = filterOf(query);
  const kind = query.kind === undefined ? undefined : declaredKinds(replica).find(({ name }) => name === query.kind);
  return {
    cursor,
    sorting: sortingOf(sort, missing),
    limit: limitOf(limit, HTTP_LIMITS.pageEntriesMax),
    kind,
    filter: query.kind === undefined || kind ? filter : ofKind(query.kind, filter),
  };
};

const sortingOf = (text: string | undefined, missing: string | undefined): Sorting | undefined => {
  if (missing !== undefined && missing !== "omit" && missing !== "last")
    throw invalidParameter(`missing must be omit or last, but got ${JSON.stringify(missing.slice(0, 60))}.`);
  if (text === undefined && missing !== undefined)
    throw invalidParameter("missing has no effect without sort. Add sort, or remove missing.");
  if (text === undefined) return undefined;
  const reverse = text.startsWith("-");
  const attribute = reverse ? text.slice(1) : text;
  if (attribute !== "") return { attribute, reverse, missing: missing ?? "omit" };
  throw invalidParameter("sort must be an attribute name, optionally prefixed with - for descending order.");
};
