import { defineKinds, type Kinds, type KindTransaction, type KindWriter, type Transaction } from "@concordat/replica";
import type { SeededRandom } from "./seeded-random.js";
import { drawChanges, WORKLOAD_UUIDS, type WorkloadContext, withStocktake } from "./workload.js";

type Note = KindWriter<Kinds, Kinds[string]>;
type NoteChanges = Parameters<Note["modify"]>[1];

const COMMON = {
  born: { type: "integer", required: true },
  tags: { merge: "set", type: "string", index: true },
  settings: { merge: "map" },
  hits: { merge: "counter", default: 0 },
  code: { type: "string", unique: true },
  next: { reference: "note" },
} as const;

/** Two versions of an application. The second version renames an attribute, and changes a default and an index. */
export const DEFAULT_KINDS: readonly Kinds[] = [
  defineKinds({ note: { ...COMMON, title: { type: "string" }, rank: { type: "integer", default: 1, index: true } } }),
  defineKinds({
    note: {
      ...COMMON,
      heading: { type: "string", stored: "title" },
      rank: { type: "integer", default: 2, ordered: true },
    },
  }),
];

/** Writes to the same entries as the default workload, but through the kinds of the node's application version. */
export const writeThroughKinds = async (context: WorkloadContext): Promise<void> => {
  const { writer, random } = context;
  await writer.transact(async (transaction) => {
    for (let left = random.chance(0.7) ? 1 : random.between(2, 4); left > 0; left -= 1)
      await writeOnce(transaction, context);
  });
};

const writeOnce = async (transaction: Transaction, { kinds, random, turn }: WorkloadContext): Promise<void> => {
  const { note } = (transaction as KindTransaction<Kinds>).kinds as Record<"note", Note>;
  const title = kinds?.note?.heading ? "heading" : "title";
  const values = { [title]: `t${turn}`, born: turn };
  const uuid = random.pick(WORKLOAD_UUIDS);
  const found = await transaction.lookup(uuid);
  const draw = random.fraction();
  if (draw < 0.04) await note.create(values);
  else if (draw < 0.08) await note.save({ ...values, code: `c${random.below(3)}` });
  else if (found.kind === "absent") await note.create(values, { uuid });
  else if (found.kind === "tombstone")
    await (turn % 2 === 0 ? note.create({ ...values, hits: turn % 7 }, { uuid, again: true }) : note.create(values));
  // Other actions create entries without a kind under the same UUIDs.
  else if ((await note.get(uuid)) === undefined) await transaction.modify(uuid, drawChanges(random, turn));
  else if (draw < 0.17) await note.delete(uuid);
  else if (draw < 0.25) await note.put(uuid, { ...values, tags: [`t${random.below(4)}`], rank: random.between(1, 3) });
  else await note.modify(uuid, withStocktake(drawKindChanges(random, turn, title), found.entry.attributes.hits, turn));
};

/** Draws a change like the default workload. The kind has its own unique value, reference and integer. */
const drawKindChanges = (random: SeededRandom, turn: number, title: string): NoteChanges =>
  Object.fromEntries(
    Object.entries(drawChanges(random, turn)).map(([name, change]) => {
      if (name === "mixed") return ["rank", change && random.between(1, 3)];
      return [{ title, name: "code", owner: "next" }[name] ?? name, change];
    }),
  ) as NoteChanges;
