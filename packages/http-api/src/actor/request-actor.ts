import { Problem } from "@concordat/json";
import { actingAs, type Replica } from "@concordat/replica";
import { hiddenProperty } from "@concordat/storage/internal";

/** The header that a client uses to identify the user on whose behalf it writes. */
const BY_HEADER = "Concordat-By";
const CHARACTERS_MAX = 200;

const actors = hiddenProperty<Request, string>("actor");

/**
 * Sets the actor (the sender) of a request, so that the history records its writes under that actor instead of `app`.
 * Call it after you have authenticated the request. `guardApi` calls it with `token NAME`.
 *
 * @example
 * ```ts
 * import { memoryStorage, openReplica } from "concordat";
 * import { createApi, setActor } from "concordat/http";
 *
 * declare const findUser: (request: Request) => Promise<string | undefined>;
 *
 * const replica = await openReplica({ storage: memoryStorage(), history: true });
 * const access = async (request: Request) => {
 *   const user = await findUser(request);
 *   if (user !== undefined) setActor(request, `user ${user}`);
 *   return user !== undefined;
 * };
 * export const api = createApi({ replica, access, version: "1.0.0" });
 * ```
 */
export const setActor = (request: Request, actor: string): void => {
  actors.set(request, actor);
};

/** The author of a write: the authenticated actor, followed by any name that the client has appended. */
export type Actor = readonly string[];

/** Returns a view of `replica` that attributes all writes to `actor` in the history. */
export const writingAs = (replica: Replica, actor: Actor): Replica =>
  actor.reduce<Replica>((view, words) => actingAs(view, words), replica);

/** Returns a view of the replica that attributes writes to the request's actor. */
export const writerOf = (replica: Replica, request: Request): Replica => writingAs(replica, actorOf(request));

/**
 * Returns the actor of a request's writes. A client can append to the actor with `Concordat-By`, but cannot replace it.
 */
export const actorOf = (request: Request): Actor => {
  const actor = actors.get(request) ?? "app";
  const by = actorInHeader(request, BY_HEADER);
  return by === undefined ? [actor] : [actor, by];
};

/**
 * Reads an actor name from a request header. Returns `undefined` if the header is missing or empty.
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

/**
 * Decodes a header value, which arrives as one character per byte. `curl` encodes headers as UTF-8, whereas `fetch`
 * uses Latin-1.
 */
const decoded = (bytes: string): string => {
  try {
    return UTF_8.decode(Uint8Array.from(bytes, (character) => character.charCodeAt(0)));
  } catch {
    return bytes;
  }
};
