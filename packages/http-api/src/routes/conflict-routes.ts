import { type Conflict, type ConflictsOptions, type Replica, ReplicaError } from "@concordat/replica";
import type { Context, Hono } from "hono";
import { writerOf } from "../actor/request-actor.js";
import { conflictPageToJson, conflictToJson } from "../conflict/conflict-json.js";
import { conflictResolutionShape } from "../conflict/conflict-shape.js";
import { writeHeaders } from "../entry/write-entry.js";
import { HTTP_LIMITS } from "../request/http-limits.js";
import { limitOf, queryOf } from "../request/query-parameters.js";
import { parseShape, readJsonBody } from "../request/request-body.js";
import { uuidParameter } from "../request/uuid-parameter.js";
import type { ApiContext } from "./api-context.js";

const PATH = "/v1/conflicts";

export const registerConflictRoutes = (app: Hono, { replica, bodyBytesMax }: ApiContext): void => {
  app.get(PATH, async (context) => Response.json(conflictPageToJson(await replica.conflicts(pageOf(context)))));

  app.get(`${PATH}/:id`, async (context) => Response.json(conflictToJson(await conflictOf(replica, idOf(context)))));

  app.post(`${PATH}/:id/resolve`, async (context) => {
    const resolution = parseShape(conflictResolutionShape, await readJsonBody(context, bodyBytesMax));
    const writer = writerOf(replica, context.req.raw);
    const { result, transactionId } = await writer.resolveConflict(idOf(context), resolution);
    const body = { resolved: idOf(context), ...(result !== undefined && { uuid: result }), transactionId };
    return Response.json(body, { headers: writeHeaders(replica, transactionId) });
  });
};

const conflictOf = async (replica: Replica, id: string): Promise<Conflict> => {
  const conflict = await replica.conflict(id);
  if (conflict) return conflict;
  throw new ReplicaError("conflict_not_found", `Conflict ${id} does not exist. It may already have been resolved.`);
};

const idOf = ({ req }: Context): string => req.param("id") ?? "";

const pageOf = (context: Context): ConflictsOptions => {
  const { limit, after, cause, uuid } = queryOf(context, "limit", "after", "cause", "uuid");
  return {
    limit: limitOf(limit, HTTP_LIMITS.pageConflictsMax),
    bytesMax: HTTP_LIMITS.pageValueBytesMax,
    ...(after && { after }),
    ...(cause !== undefined && { cause }),
    ...(uuid !== undefined && { uuid: uuidParameter(uuid) }),
  };
};
