import { HTTP_LIMITS } from "../request/http-limits.js";
import { entryPaths } from "./entry-paths.js";
import { inHeader, type OpenapiObject } from "./operation.js";
import { changesPath, conflictPaths, schemaPaths, servicePaths, statusPath } from "./other-paths.js";
import { schemas } from "./schemas.js";

/** Builds the OpenAPI 3.1 document for `/openapi.json`, which describes exactly the routes of `createApi`. */
export const openapiDocument = (version: string): OpenapiObject => ({
  openapi: "3.1.0",
  info: {
    title: "Concordat data API",
    version,
    description: DESCRIPTION,
    license: { name: "MIT", identifier: "MIT" },
  },
  paths: {
    ...withTokenWait({ ...entryPaths, ...changesPath, ...schemaPaths, ...conflictPaths, ...statusPath }),
    ...servicePaths,
  },
  components: {
    schemas,
    securitySchemes: { token: { type: "http", scheme: "bearer", description: SECURITY } },
  },
  // The empty alternative is for the Unix socket, which needs no token.
  security: [{ token: [] }, {}],
});

const TOKEN_WAIT = [
  inHeader(
    "Concordat-Wait",
    "The `Concordat-Token` of a write, from any node: the request is answered once this node has seen that write.",
  ),
  inHeader("Concordat-Wait-Timeout", "Seconds after which it is answered `not_seen_yet` instead.", {
    type: "number",
    minimum: 0,
    maximum: HTTP_LIMITS.waitMaxS,
    default: HTTP_LIMITS.waitDefaultS,
  }),
];

/** Adds the headers that wait for a token to all operations. */
const withTokenWait = (paths: Readonly<Record<string, Readonly<Record<string, OpenapiObject>>>>): OpenapiObject =>
  Object.fromEntries(
    Object.entries(paths).map(([path, operations]) => [
      path,
      Object.fromEntries(
        Object.entries(operations).map(([method, { parameters = [], ...operation }]) => [
          method,
          { ...operation, parameters: [...(parameters as readonly OpenapiObject[]), ...TOKEN_WAIT] },
        ]),
      ),
    ]),
  );

const SECURITY = `Over TCP: a token of \`concordat token create\`, for monitor, read or write. Over the unix socket none is asked for, nor for
\`/livez\`, \`/readyz\` and \`/openapi.json\`.`;

const DESCRIPTION = `Entries of one replica. Every write is a transaction: durable and visible when it is answered, then on its way to the
partners. Values are JSON without null. What JSON lacks is an object with one member: \`{"$bytes": "<base64>"}\`,
\`{"$integer": "<decimal>"}\` for integers of 64 bits beyond 2^53 - 1, \`{"$double": "<decimal>"}\` for whole numbers beyond
that are no such integers, \`{"$object": {…}}\` for an object that would read as one of these, and \`{"$object": null}\` for a
null that a program has stored inside a JSON document.
Errors are \`application/problem+json\` (RFC 9457) whose \`type\` is \`urn:concordat:error:<code>\`; branch on it.`;
