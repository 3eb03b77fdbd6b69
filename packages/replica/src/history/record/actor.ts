import { ReplicaError } from "../../api/replica-error.js";

/** The default actor for an application's writes. */
export const APPLICATION = "app";

const CHARACTERS_MAX = 500;

/** Matches control characters, which could forge lines in a terminal, and unpaired surrogates. */
const UNPRINTABLE = /[\p{Cc}\p{Cs}]/u;

/**
 * Validates an actor, or the words that are appended to one.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const parseActor = (given: unknown): string => {
  if (typeof given === "string" && given.trim() !== "" && given.length <= CHARACTERS_MAX && !UNPRINTABLE.test(given))
    return given.trim();
  const printed = typeof given === "string" ? JSON.stringify(given.slice(0, 60)) : typeof given;
  throw new ReplicaError(
    "invalid_argument",
    `Invalid actor: ${printed}. Pass a string of 1 to ${CHARACTERS_MAX} characters, without control characters.`,
  );
};

/** Appends a caller's `by` to an actor. Throws the same errors as `parseActor`. */
export const actorWith = (actor: string, by: unknown): string =>
  by === undefined ? actor : `${actor} ${parseActor(by)}`;

/** Returns whether `actor` starts with `by`, matching whole words only. */
export const isActedBy = (actor: string, by: string): boolean => actor === by || actor.startsWith(`${by} `);

/** Sanitizes an actor from a record for printing, because a site may have written an arbitrary string. */
export const printableActor = (actor: string): string =>
  actor.slice(0, 4 * CHARACTERS_MAX).replace(new RegExp(UNPRINTABLE, "gu"), "\uFFFD");
