import type { EntryKinds, Uuid } from "@concordat/replica/portable";
import type { IndexedEntries } from "@concordat/replica/portable/internal";
import type { Client } from "./api/client.js";
import { asClientError } from "./api/client-error.js";
import type { LocalState } from "./local/local-state.js";
import { writesOf } from "./outbox/dependencies.js";
import { describeWrites } from "./outbox/items.js";
import type { LocalTransaction } from "./outbox/rows.js";
import type { LocalWriter } from "./write/local-writer.js";

interface SwitchContext {
  readonly state: LocalState;
  readonly writer: LocalWriter;
  readonly visible: IndexedEntries;
  readonly kinds: EntryKinds;
  readonly sync: () => Promise<void>;
}

/** Implements `Client.switchDatabase`. */
export const switchDatabase = async (context: SwitchContext): ReturnType<Client<unknown>["switchDatabase"]> => {
  const { kinds, state, sync, visible, writer } = context;
  await state.refresh();
  const { head, outbox } = state;
  try {
    await sync();
    return { unverified: [] };
  } catch (error) {
    if (asClientError(error).code !== "wrong_database") throw error;
  }
  const confirmed = await state.read(() => [
    ...outbox.kept(),
    ...outbox.uploaded,
    ...outbox.uploads.filter(({ token }) => token),
  ]);
  await writer.afterwards(() => state.leaveDatabase(head.client));
  // No later call could return the confirmed writes, so a failure must not be thrown. The status reports it.
  const entries = await sync()
    .then(() => visible.read(confirmed.flatMap(createdBy)))
    .catch(() => []);
  const arrived = new Set(entries.map((entry) => entry?.uuid));
  // Only a new entry proves that a transaction has arrived, because other values may have changed since.
  const mayBeMissing = (one: LocalTransaction): boolean => {
    const created = createdBy(one);
    return created.length === 0 ? writesOf(one).length > 0 : created.some((uuid) => !arrived.has(uuid));
  };
  const unverified = confirmed.filter(mayBeMissing).sort((one, other) => one.madeMicros - other.madeMicros);
  return {
    unverified: unverified.map((one) => ({
      madeAt: new Date((one.clockMicros ?? one.madeMicros) / 1_000),
      writes: describeWrites(writesOf(one), kinds),
    })),
  };
};

const createdBy = ({ operations }: LocalTransaction): Uuid[] =>
  operations.flatMap(({ op, uuid }) => (op === "create" ? uuid : []));
