import { actorInHeader, problemOfError, problemResponse, setActor } from "@concordat/http-api";
import type { MiddlewareHandler } from "hono";

/**
 * Takes the actor of a request from its `Concordat-Actor` header, in which the commands and the web UI name their user.
 * Use it only on the admin socket, whose clients have full control of the node anyway.
 */
export const localActor: MiddlewareHandler = async ({ req }, next) => {
  try {
    const actor = actorInHeader(req.raw, "Concordat-Actor");
    if (actor !== undefined) setActor(req.raw, actor);
  } catch (error) {
    return problemResponse(problemOfError(error));
  }
  return next();
};
