import { Problem } from "@concordat/json";
import type { MiddlewareHandler } from "hono";
import { endWhenRevoked, isEventStream } from "./revocable-stream.js";

/** Decides whether a request may use the data API. Only `true` admits the request. */
export type AccessCheck = (request: Request) => boolean | undefined | Promise<boolean | undefined>;

/** Creates a middleware that rejects each request that `access` does not admit, and ends a feed that loses access. */
export const checkAccess =
  (access: AccessCheck): MiddlewareHandler =>
  async (context, next) => {
    const isAdmitted = async (): Promise<boolean> => parseVerdict(await access(context.req.raw));
    if (!(await isAdmitted())) throw new Problem("unauthenticated", "The application has not admitted this request.");
    await next();
    if (isEventStream(context.res)) context.res = endWhenRevoked(context.res, isAdmitted);
  };

/** Rejects a truthy value such as a `Response` or a session, because it could mean either answer. */
const parseVerdict = (verdict: unknown): boolean => {
  if (verdict === true || !verdict) return verdict === true;
  throw new TypeError(`The access function must return true or false, but returned a value of type ${typeof verdict}.`);
};
