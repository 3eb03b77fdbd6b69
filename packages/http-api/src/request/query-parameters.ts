import { Problem } from "@concordat/json";
import type { Context } from "hono";
import { HTTP_LIMITS } from "./http-limits.js";

/**
 * Returns a request's query parameters, allowing one value each. Unknown parameters are rejected, because a request
 * with a misspelt `filter` parameter would otherwise return every entry.
 */
export const queryOf = <const Name extends string>(
  { req }: Context,
  ...known: readonly Name[]
): { readonly [N in Name]?: string } => singleValues(Object.entries(req.queries()), known);

/** Like `queryOf`, but the parameter `repeatable` may be given any number of times. Its values are in `list`. */
export const queryWithList = <const Name extends string>(
  { req }: Context,
  repeatable: string,
  ...known: readonly Name[]
): { readonly list: readonly string[] } & { readonly [N in Name]?: string } => {
  const others = Object.entries(req.queries()).filter(([name]) => name !== repeatable);
  return { ...singleValues(others, [...known, repeatable as Name]), list: req.queries(repeatable) ?? [] };
};

const singleValues = <Name extends string>(
  queries: readonly (readonly [string, readonly string[] | undefined])[],
  known: readonly Name[],
): { readonly [N in Name]?: string } => {
  for (const [name, values = []] of queries) {
    if (!(known as readonly string[]).includes(name))
      throw invalidParameter(
        `Unknown parameter ${JSON.stringify(name)}. The supported parameters are ${known.join(", ")}.`,
      );
    if (values.length > 1) throw invalidParameter(`The parameter ${name} can be given only once.`);
  }
  return Object.fromEntries(queries.map(([name, values]) => [name, values?.[0]])) as { readonly [N in Name]?: string };
};

/** Parses the `limit` parameter, which is the size of a page. */
export const limitOf = (text: string | undefined, max: number): number => {
  if (text === undefined) return HTTP_LIMITS.pageEntriesDefault;
  const limit = /^\d{1,6}$/.test(text) ? Number(text) : 0;
  if (limit >= 1 && limit <= max) return limit;
  throw invalidParameter(`limit must be an integer from 1 to ${max}, but got ${JSON.stringify(text.slice(0, 60))}.`);
};

/** Parses a boolean parameter, which must be `true` or `false`. Defaults to false. */
export const flagOf = (name: string, text: string | undefined): boolean => {
  if (text === undefined || text === "true" || text === "false") return text === "true";
  throw invalidParameter(`${name} must be true or false, but got ${JSON.stringify(text.slice(0, 60))}.`);
};

export const invalidParameter = (detail: string): Problem => new Problem("invalid_parameter", detail);
