import { Problem } from "@concordat/json";
import { actingAs, type Replica } from "@concordat/replica";

/** The header with which a client says on whose behalf it writes. */
const BY_HEADER = "Concordat-By";
const CHARACTERS_MAX = 200;

const actors = new WeakMap<Request, string>();

/**
 * Says who has sent a request, so that the history records its writes under that actor instead of `app`. Call it after
 * you have authenticated the request. `guardApi` calls it with `token NAME`.
 *
 * @example
 * ```ts
 * import { memoryStorage, openReplica } from "concordat";
 * import { createApi, setActor } from "concordat/http";
 *
 * const replica = await openReplica({ storage: memoryStorage(), history: true });
 * const api = createApi({ replica, version: "1.0.0" });
 *
 * export const answer = (request: Request, user: string) => {
 *   setActor(request, `user ${user}`);
 *   return api.fetch(request);
 * };
 * ```
 */
export const setActor = (request: Request, actor: string): void => {
  actors.set(request, actor);
};

/** Who makes a write: the authenticated actor, followed by the words that the client has added, if any. */
export type Actor = readonly string[];

/** Returns a view of `replica` whose writes the history records under `actor`. */
export const writingAs = (replica: Replica, actor: Actor): Replica =>
  actor.reduce<Replica>((view, words) => actingAs(view, words), replica);

/** Returns the replica with which to write on behalf of a request. */
export const writerOf = (replica: Replica, request: Request): Replica => writingAs(replica, actorOf(request));

/** Returns the actor of a request's writes. A client can add words with `Concordat-By`, but cannot replace any. */
export const actorOf = (request: Request): Actor => {
  const actor = actors.get(request) ?? "app";
  const by = actorInHeader(request, BY_HEADER);
  return by === undefined ? [actor] : [actor, by];
};

/**
 * Reads the words of an actor from a header. Returns `undefined` if the header is missing or empty.
 *
 * @throws Problem `invalid_parameter`
 * @internal
 */
export const actorInHeader = (request: Request, header: string): string | undefined => {
  const bytes = request.headers.get(header);
  const text = bytes && decoded(bytes).trim();
  if (!text) return undefined;
  if (text.length <= CHARACTERS_MAX && !/\p{Cc}/u.test(text)) return text;
  throw new Problem(
    "invalid_parameter",
    `${header} must have at most ${CHARACTERS_MAX} characters, and no control characters.`,
  );
};

const UTF_8 = new TextDecoder("utf-8", { fatal: true });

/** A header holds one character for each byte. `curl` sends UTF-8 in it, whereas `fetch` sends Latin-1. */
const decoded = (bytes: string): string => {
  try {
    return UTF_8.decode(Uint8Array.from(bytes, (character) => character.charCodeAt(0)));
  } catch {
    return bytes;
  }
};
