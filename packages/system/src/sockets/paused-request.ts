import { Readable } from "node:stream";

/**
 * Returns whether middleware has paused the Node.js stream behind a web request. Read such a request through its
 * `body`, because the `arrayBuffer` method of `@hono/node-server` 2 waits forever without resuming the stream. That
 * adapter keeps the stream in a property whose key is a private symbol.
 */
export const isPausedRequest = (request: Request): boolean =>
  Object.getOwnPropertySymbols(request).some((key) => {
    const value: unknown = Reflect.get(request, key);
    return value instanceof Readable && value.isPaused();
  });
