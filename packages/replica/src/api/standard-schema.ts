import { messageOf } from "./replica-error.js";

/**
 * A validator by Standard Schema, version 1 (https://standardschema.dev), such as those of zod, valibot and arktype.
 */
export interface StandardSchema {
  readonly "~standard": {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => StandardResult | Promise<StandardResult>;
    /** For the compiler only. */
    readonly types?: { readonly input: unknown; readonly output: unknown } | undefined;
  };
}

export interface StandardResult {
  readonly value?: unknown;
  readonly issues?: readonly StandardIssue[] | undefined;
}

interface StandardIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** Prefixes the message with the path of the offending value, such as `lines.0.postcode`. */
const describeIssue = ({ message, path = [] }: StandardIssue): string => {
  const keys = Array.from(path, (part) => String(typeof part === "object" ? part.key : part));
  return keys.length === 0 ? message : `${keys.join(".")}: ${message}`;
};

/** Empty if `value` is accepted. A validator that throws or is asynchronous refuses every value. */
export const issuesOf = (schema: StandardSchema, value: unknown): readonly string[] =>
  verdictOn(schema, value).issues ?? [];

/** What `schema` makes of `value`; `undefined` if it refuses it. */
export const outputOf = (schema: StandardSchema, value: unknown): unknown => verdictOn(schema, value).output;

/** What `schema` makes of `given`, if it accepts that as well: entries are checked again when they merge. */
export const answered = <T>(schema: StandardSchema, given: T): T => {
  const output = given === undefined || given === null ? undefined : outputOf(schema, given);
  return output === undefined || issuesOf(schema, output).length > 0 ? given : (output as T);
};

/** The same if it is of another type, such as the number of a form's text. Otherwise `given`. */
export const coerced = <T>(schema: StandardSchema, given: T): T => {
  if (typeof given === "object" || given === undefined) return given;
  const output = answered(schema, given);
  return typeof output === "object" || typeof output === typeof given ? given : output;
};

/**
 * Why `schema` refuses `given`, if it would accept the same in another type: what it has accepted once may be stored.
 */
export const misreadProblem = (schema: StandardSchema, given: unknown): string | undefined => {
  const booleans: Readonly<Record<string, boolean>> = { true: true, false: false };
  const meant = typeof given === "string" ? (booleans[given] ?? Number(given)) : String(given);
  return issuesOf(schema, meant).length === 0 ? issuesOf(schema, given)[0] : undefined;
};

const verdictOn = (schema: StandardSchema, value: unknown): { output?: unknown; issues?: readonly string[] } => {
  try {
    const result = schema["~standard"].validate(value);
    if ("then" in result) {
      // Prevents an unhandled rejection.
      result.then(undefined, () => undefined);
      return {
        issues: ["must have a synchronous validator, because entries are also validated while they are merged"],
      };
    }
    if (result.issues === undefined) return { output: "value" in result ? result.value : value };
    return { issues: result.issues.length === 0 ? ["is rejected by its validator"] : result.issues.map(describeIssue) };
  } catch (error) {
    return { issues: [messageOf(error)] };
  }
};
