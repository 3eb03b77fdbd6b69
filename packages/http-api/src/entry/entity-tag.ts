import { Problem } from "@concordat/json";
import type { Entry } from "@concordat/replica";

/**
 * The parsed value of `If-Match` or `If-None-Match` (RFC 9110, section 13.1), which is either a wildcard or a list of
 * versions.
 */
export type EntityTags = "any" | readonly string[];

export interface Precondition {
  readonly ifMatch?: EntityTags;
  readonly ifNoneMatch?: EntityTags;
}

/** Formats a version as a strong `ETag`, because equal versions produce equal responses. */
export const entityTag = (version: string): string => `"${version}"`;

/** Matches the suffix that Apache and Caddy append to the ETag of a response that they compress. */
const OF_PROXY = /-(?:gzip|br|zstd|deflate)$/;

/**
 * Parses the entity tags in a header. A compressing proxy either converts a tag to a weak tag, as nginx does, or
 * appends a suffix. These changes are ignored, because a tag identifies the state of an entry rather than the bytes of
 * a response.
 *
 * @throws Problem `invalid_parameter`, naming `source`
 */
export const parseEntityTags = (text: string, source: string): EntityTags => {
  if (text.trim() === "*") return "any";
  const tags: string[] = [];
  // Ignore empty elements of a list (RFC 9110, section 5.6.1.2).
  const pattern = /\s*(?:(?:W\/)?"([\x21\x23-\x7e\x80-\uffff]*)")?\s*(?:,|$)/y;
  while (pattern.lastIndex < text.length) {
    const match = pattern.exec(text);
    if (match === null) break;
    if (match[1] !== undefined) tags.push(match[1].replace(OF_PROXY, ""));
    if (pattern.lastIndex === text.length && tags.length > 0) return tags;
  }
  throw new Problem(
    "invalid_parameter",
    `${source} must be * or a comma-separated list of entity tags in double quotes.`,
  );
};

export const preconditionOf = (
  ifMatch: string | undefined,
  ifNoneMatch: string | undefined,
): Precondition | undefined => {
  if (ifMatch === undefined && ifNoneMatch === undefined) return undefined;
  return {
    ...(ifMatch !== undefined && { ifMatch: parseEntityTags(ifMatch, "If-Match") }),
    ...(ifNoneMatch !== undefined && { ifNoneMatch: parseEntityTags(ifNoneMatch, "If-None-Match") }),
  };
};

export const versionsIn = ({ ifMatch, ifNoneMatch }: Precondition): string[] =>
  [ifMatch, ifNoneMatch].flatMap((tags) => (tags === undefined || tags === "any" ? [] : tags));

/**
 * Returns the name of the header whose condition fails for an entry at `version`, or `undefined` if both pass.
 *
 * @param isAt returns whether an existing entry is at the given version. A write also accepts a different version
 * string for the same content.
 */
export const failedCondition = (
  precondition: Precondition,
  version: string | undefined,
  isAt: (version: string) => boolean = (given) => given === version,
): "If-Match" | "If-None-Match" | undefined => {
  const { ifMatch, ifNoneMatch } = precondition;
  const names = (tags: EntityTags): boolean =>
    version !== undefined && (tags === "any" || tags.some((tag) => isAt(tag)));
  if (ifMatch && !names(ifMatch)) return "If-Match";
  return ifNoneMatch && names(ifNoneMatch) ? "If-None-Match" : undefined;
};

/**
 * Throws the problem `precondition_failed` if a precondition fails. If the entry exists, the problem includes its
 * current ETag.
 */
export const demandPrecondition = (
  precondition: Precondition,
  entry: Entry | undefined,
  isAt?: (version: string) => boolean,
): void => {
  const failed = failedCondition(precondition, entry?.version, isAt);
  if (failed === undefined) return;
  const tag = entry && entityTag(entry.version);
  const state = tag === undefined ? "the entry does not exist" : `the entry is at version ${tag}`;
  throw new Problem(
    "precondition_failed",
    `The ${failed} condition failed because ${state}. Read the entry again before you retry.`,
    {
      ...(tag !== undefined && { headers: { ETag: tag } }),
    },
  );
};
