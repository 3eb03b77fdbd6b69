import { Problem } from "@concordat/json";
import type { Hono } from "hono";

/**
 * Responds with 405 and an `Allow` header if a path exists but does not support the method. Call this after registering
 * all routes.
 */
export const refuseOtherMethods = (app: Hono): void => {
  const methodsByPath = new Map<string, Set<string>>();
  for (const { path, method } of app.routes) {
    // Skip middleware, which is registered for every method.
    if (method === "ALL") continue;
    const methods = methodsByPath.get(path) ?? new Set();
    methodsByPath.set(path, methods.add(method));
    if (method === "GET") methods.add("HEAD");
  }
  for (const [path, methods] of methodsByPath) {
    const allow = [...methods].join(", ");
    app.all(path, ({ req }) => {
      throw new Problem("method_not_allowed", `${req.path} does not support ${req.method}. It supports ${allow}.`, {
        headers: { Allow: allow },
      });
    });
  }
};
