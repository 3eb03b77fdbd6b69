import { PROBLEMS, type ProblemCode, schemaReference } from "@concordat/json";

export interface OpenapiObject {
  readonly [name: string]: unknown;
}

export const ref: (schema: string) => OpenapiObject = schemaReference;

const TEXT = { type: "string" };

export const inPath = (name: string, schema: OpenapiObject = TEXT, description?: string): OpenapiObject => ({
  name,
  in: "path",
  required: true,
  ...(description && { description }),
  schema,
});

export const inQuery = (name: string, description?: string, schema: OpenapiObject = TEXT): OpenapiObject => ({
  name,
  in: "query",
  ...(description && { description }),
  schema,
});

export const inHeader = (name: string, description: string, schema: OpenapiObject = TEXT): OpenapiObject => ({
  name,
  in: "header",
  description,
  schema,
});

/** Describes a body that has the same schema for each of these media types. */
const content = (schema: string | OpenapiObject, mediaTypes: readonly string[]): OpenapiObject => {
  const described = typeof schema === "string" ? ref(schema) : schema;
  return { content: Object.fromEntries(mediaTypes.map((type) => [type, { schema: described }])) };
};

const HEADERS = {
  ETag: "The entry's opaque version. Two nodes return the same ETag exactly when they store and return the same state of the entry.",
  "Concordat-Token":
    "An opaque token that represents all changes this node has seen, including this write. Send it as " +
    "`Concordat-Wait` to read your writes on another node.",
  "Concordat-Transaction":
    "The ID of the transaction in the history, which `POST /v1/reverts` accepts. It is absent if nothing was recorded.",
  Location: "The path of the entry.",
};

/** The headers of every response to a write. */
export const WRITE_HEADERS = ["Concordat-Token", "Concordat-Transaction"] as const;

/** The header that every write accepts. */
export const BY = inHeader(
  "Concordat-By",
  "The user on whose behalf the client writes. The history appends this name to the actor, as in `token shop ann`.",
  { type: "string", maxLength: 200 },
);

/**
 * Describes a response.
 *
 * @param schema the name of the body's schema, or an inline schema
 */
export const answer = (
  description: string,
  schema?: string | OpenapiObject,
  { headers = [], mediaType = "application/json" }: AnswerOptions = {},
): OpenapiObject => ({
  description,
  ...(headers.length > 0 && {
    headers: Object.fromEntries(headers.map((name) => [name, { description: HEADERS[name], schema: TEXT }])),
  }),
  ...(schema && content(schema, [mediaType])),
});

interface AnswerOptions {
  readonly headers?: readonly (keyof typeof HEADERS)[];
  readonly mediaType?: string;
}

interface Operation {
  readonly operationId: string;
  readonly summary: string;
  readonly description?: string;
  readonly parameters?: readonly OpenapiObject[];
  /** The schema of the request body, followed by its media types. */
  readonly body?: readonly [schema: string, ...mediaTypes: string[]];
  readonly answers: OpenapiObject;
  /**
   * The problems that this operation can return, in addition to those common to all requests and bodies. Omit this if
   * the operation cannot fail.
   */
  readonly problems?: readonly ProblemCode[];
}

export const operation = ({ body, answers, problems, ...described }: Operation): OpenapiObject => {
  const [schema, ...mediaTypes] = body ?? [];
  const types = mediaTypes.length === 0 ? ["application/json"] : mediaTypes;
  return {
    ...described,
    ...(schema && { requestBody: { required: true, ...content(schema, types) } }),
    responses: {
      ...answers,
      ...(problems && problemAnswers([...(schema ? OF_ANY_BODY : []), ...problems, ...OF_ANY_REQUEST])),
    },
  };
};

const problemAnswers = (codes: readonly ProblemCode[]): OpenapiObject => {
  const byStatus = new Map<number, string[]>();
  for (const code of codes) {
    const { status, title } = PROBLEMS[code];
    byStatus.set(status, [...(byStatus.get(status) ?? []), `\`${code}\`: ${title}.`]);
  }
  return Object.fromEntries(
    [...byStatus].map(([status, titles]) => [
      String(status),
      { description: titles.join(" "), ...content("Problem", ["application/problem+json"]) },
    ]),
  );
};

const OF_ANY_BODY: readonly ProblemCode[] = [
  "malformed_json",
  "incomplete_body",
  "body_too_large",
  "unsupported_media_type",
  "ambiguous_json",
  "unsafe_integer",
  "invalid_body",
  "invalid_change",
  "unknown_merge_kind",
  "unique_violation",
  "entry_invalid",
  "entry_too_large",
  "storage_full",
  "read_only",
];

const OF_ANY_REQUEST: readonly ProblemCode[] = [
  "malformed_request",
  "request_timeout",
  "headers_too_large",
  "unauthenticated",
  "insufficient_scope",
  "foreign_host",
  "foreign_origin",
  "invalid_token",
  "not_seen_yet",
  "internal_error",
  "database_corrupt",
  "storage_failed",
  "shutting_down",
];
