import type { Uuid } from "@concordat/crdt";
import { attributesOf, changesFromJson, isJsonObject, isoMicros, type JsonObject, Problem } from "@concordat/json";
import { type Entry, type Replica, ReplicaError } from "@concordat/replica";
import type { Context, Hono } from "hono";
import * as v from "valibot";
import { actorOf } from "../actor/request-actor.js";
import {
  demandPrecondition,
  entityTag,
  failedCondition,
  type Precondition,
  preconditionOf,
} from "../entry/entity-tag.js";
import { LateDeletions } from "../entry/late-deletions.js";
import { entryResponse, writeEntry } from "../entry/write-entry.js";
import { invalidParameter } from "../request/query-parameters.js";
import { parseShape, readJsonBody } from "../request/request-body.js";
import { uuidParameter } from "../request/uuid-parameter.js";
import type { ApiContext } from "./api-context.js";
import { AdjustmentsShape, Replacement, readEntryBody, SeenShape, seenFromJson } from "./entry-body.js";

const PATH = "/v1/entries/:uuid";

/** This check is needed because Valibot's object schemas accept an empty array. */
const AnyObject = v.custom<JsonObject>(isJsonObject, "must be an object");
const EntryPatch = v.strictObject({ attributes: v.optional(attributesOf("Patch")) });
const EntryChanges = v.strictObject({
  attributes: attributesOf("Change"),
  seen: SeenShape,
  adjustments: AdjustmentsShape,
});

export const registerEntryRoutes = (app: Hono, { replica, bodyBytesMax }: ApiContext): void => {
  app.get(PATH, async (context) => {
    if (context.req.query("at") !== undefined)
      throw invalidParameter("To read an entry as of an earlier time, use GET /v1/history/entries/{uuid}?at=TIME.");
    const entry = await liveEntry(replica, uuidOf(context));
    const precondition = preconditionOfRequest(context);
    if (precondition === undefined) return entryResponse(entry);
    if (failedCondition(precondition, entry.version) === "If-None-Match") {
      return new Response(null, { status: 304, headers: { ETag: entityTag(entry.version) } });
    }
    demandPrecondition(precondition, entry);
    return entryResponse(entry);
  });

  app.put(PATH, async (context) => {
    const target = targetOf(context);
    const { uuid, ...content } = await readEntryBody(context, bodyBytesMax, Replacement);
    if (uuid !== undefined && uuid !== target.uuid) {
      throw new Problem(
        "invalid_body",
        `/uuid is ${uuid}, but the path has ${target.uuid}. Omit /uuid, or make the two match.`,
      );
    }
    return writeEntry(replica, context.req.raw, { op: "put", ...target, ...content });
  });

  app.patch(PATH, async (context) => {
    const target = targetOf(context);
    const body = await readJsonBody(context, bodyBytesMax, ["application/merge-patch+json", "application/json"]);
    // An empty patch is valid and changes nothing (RFC 7396).
    const { attributes = {} } = parseShape(EntryPatch, parseShape(AnyObject, body));
    return writeEntry(replica, context.req.raw, { op: "patch", ...target, attributes, pointer: "/attributes" });
  });

  app.post(`${PATH}/modify`, async (context) => {
    const target = targetOf(context);
    const { adjustments, attributes, seen } = parseShape(EntryChanges, await readJsonBody(context, bodyBytesMax));
    return writeEntry(replica, context.req.raw, {
      op: "modify",
      ...target,
      changes: changesFromJson(attributes, "/attributes"),
      seen: seenFromJson(seen),
      adjustments,
    });
  });

  const lateDeletions = new LateDeletions(replica);
  app.delete(PATH, async (context) => {
    const target = targetOf(context);
    const late = context.req.query("late") ?? "false";
    if (late !== "false" && (late !== "true" || target.precondition))
      throw invalidParameter(
        "late must be true or false, and late=true cannot be combined with If-Match or If-None-Match.",
      );
    if (late === "true" && (await lateDeletions.keep(target.uuid, actorOf(context.req.raw))))
      return new Response(null, { status: 202 });
    return writeEntry(replica, context.req.raw, { op: "delete", ...target });
  });
};

const targetOf = (context: Context): { readonly uuid: Uuid; readonly precondition: Precondition | undefined } => ({
  uuid: uuidOf(context),
  precondition: preconditionOfRequest(context),
});

const uuidOf = ({ req }: Context): Uuid => uuidParameter(req.param("uuid") ?? "");

const preconditionOfRequest = ({ req }: Context): Precondition | undefined =>
  preconditionOf(req.header("If-Match"), req.header("If-None-Match"));

const liveEntry = async (replica: Replica, uuid: Uuid): Promise<Entry> => {
  const found = await replica.lookup(uuid);
  if (found.kind === "live") return found.entry;
  if (found.kind === "absent") throw new ReplicaError("entry_not_found", `Entry ${uuid} does not exist on this node.`);
  const deletedAt = isoMicros(found.deletedAt.ts);
  throw new Problem("entry_deleted", `Entry ${uuid} was deleted at ${deletedAt}.`, { members: { deletedAt } });
};
