import type { Uuid } from "@concordat/crdt";
import { allPlaces, textOf } from "@concordat/import/write";
import { attributesToJson, type Json } from "@concordat/json";
import { actingAs, type Lookup, type Replica, type Transaction } from "@concordat/replica";
import type { RecordedWriter, RecordingTransaction } from "./recording-replica.js";

/** Describes how a write changed one location in an entry: a value, a set element or a map key. */
export interface ChangedPlace {
  readonly uuid: Uuid;
  readonly name: string;
  readonly place: string;
  readonly before: Json | undefined;
  readonly after: Json | undefined;
  /** The state of the entry on the node before the write. */
  readonly found: Lookup["kind"];
}

const WRITES: ReadonlySet<unknown> = new Set(["put", "modify", "delete"]);

/**
 * Wraps `replica` for the import code, so that each write is recorded in the history and passed to `onChange`. The
 * import code needs the replica's own transaction for its local note and for the history, so only entry writes go through
 * the recording transaction.
 */
export const watchedReplica = (
  replica: Replica,
  writerOf: (replica: Replica) => RecordedWriter,
  onChange: (change: ChangedPlace) => void,
): Replica => {
  const watched = (recording: RecordingTransaction): Transaction => {
    const placesOf = async (uuid: Uuid) =>
      allPlaces(replica.schema, attributesToJson((await recording.get(uuid))?.attributes ?? {}));
    const write =
      (method: "put" | "modify" | "delete") =>
      async (uuid: Uuid, ...more: unknown[]): Promise<unknown> => {
        const { kind: found } = await recording.lookup(uuid);
        const was = await placesOf(uuid);
        const outcome = await Reflect.apply(recording[method], recording, [uuid, ...more]);
        const is = await placesOf(uuid);
        for (const place of new Set([...was.keys(), ...is.keys()])) {
          const [name = "", before, after] = [place.split("\0", 1)[0], was.get(place), is.get(place)];
          if (textOf(before) !== textOf(after)) onChange({ uuid, name, place, before, after, found });
        }
        return outcome;
      };
    return withMembers(recording.inner, (name) => (WRITES.has(name) ? write(name as "put") : undefined));
  };
  const transact = (work: (transaction: Transaction) => unknown): Promise<unknown> =>
    writerOf(replica).transact((recording) => work(watched(recording as RecordingTransaction)));
  const watchedAs = (actor: string): Replica => watchedReplica(actingAs(replica, actor), writerOf, onChange);
  return withMembers(replica, (name) => (name === "transact" ? transact : name === "actingAs" ? watchedAs : undefined));
};

/** Returns a proxy for `object` with some members replaced. The other methods stay bound to `object`. */
const withMembers = <T extends object>(object: T, memberOf: (name: string | symbol) => unknown): T =>
  new Proxy(object, {
    get: (_, name) => {
      const own = Reflect.get(object, name);
      return memberOf(name) ?? (typeof own === "function" ? own.bind(object) : own);
    },
  });
