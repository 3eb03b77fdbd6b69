import { actorInHeader, problemOfError, problemResponse, setActor } from "@concordat/http-api";
import type { MiddlewareHandler } from "hono";

/**
 * Reads a request's actor from the `Concordat-Actor` header, which the CLI and the web UI set to identify their user.
 * Use this middleware only on the admin socket, whose clients have full control of the node anyway.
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
