import { HTTP_LIMITS } from "../request/http-limits.js";
import { entryPaths } from "./entry-paths.js";
import { historyPaths } from "./history-paths.js";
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
    ...withTokenWait({
      ...entryPaths,
      ...changesPath,
      ...schemaPaths,
      ...conflictPaths,
      ...historyPaths,
      ...statusPath,
    }),
    ...servicePaths,
  },
  components: {
    schemas,
    securitySchemes: { token: { type: "http", scheme: "bearer", description: SECURITY } },
  },
  // The empty security requirement is for the Unix socket, which needs no token.
  security: [{ token: [] }, {}],
});

const TOKEN_WAIT = [
  inHeader(
    "Concordat-Wait",
    "The `Concordat-Token` of a write on any node. The request waits until this node has seen that write.",
  ),
  inHeader("Concordat-Wait-Timeout", "How many seconds to wait before failing with `not_seen_yet`.", {
    type: "number",
    minimum: 0,
    maximum: HTTP_LIMITS.waitMaxS,
    default: HTTP_LIMITS.waitDefaultS,
  }),
];

/** Adds the request headers for waiting on a consistency token to every operation. */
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

const SECURITY = `Over TCP, requests need a token from \`concordat token create\` with the scope monitor, read or write. No token is needed
over the Unix socket, or for \`/livez\`, \`/readyz\` and \`/openapi.json\`.`;

const DESCRIPTION = `Reads and writes the entries of one replica. Every write is a transaction. It is durable and visible on this node when the
response is sent, and replicates to other nodes in the background.

Values are JSON without null. Values that JSON cannot represent are objects with a single property: \`{"$bytes": "<base64>"}\`
for bytes, \`{"$integer": "<decimal>"}\` for 64-bit integers beyond 2^53 - 1, \`{"$double": "<decimal>"}\` for other integral
numbers beyond that, \`{"$object": {…}}\` for an object that would look like one of these, and \`{"$object": null}\` for a null
that an application has stored inside a JSON document.

Errors are \`application/problem+json\` (RFC 9457). Branch on their \`type\`, which is \`urn:concordat:error:<code>\`.`;
