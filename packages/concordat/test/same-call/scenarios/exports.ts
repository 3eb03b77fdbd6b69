// Imports each export into an empty database, or into its own database after later changes. Undoes every import.

import { expectEntries } from "../comparison.js";
import { expectAccepted } from "../difference.js";
import { freeAttributesOf } from "../draw/draw-call.js";
import { drawValue } from "../draw/draw-value.js";
import { httpClientOf } from "../interfaces/http-client.js";
import { Model } from "../model/model.js";
import { keyNamesOf } from "../model/schema.js";
import { isPlainObject, isSame } from "../model/values.js";
import { productOf } from "../product.js";
import { Session } from "../session.js";
import { asReplica, type Node, type World } from "../world.js";

export const exportsWithHistory = (world: World): Promise<void> => checkExports(world, true);

export const exportsWithoutHistory = (world: World): Promise<void> => checkExports(world, false);

const checkExports = async (world: World, history: boolean): Promise<void> => {
  const session = new Session(world, await world.openNode({ history }));
  await session.makeSeveral(6);
  if (session.model.uuidsOf("item").length === 0) return;
  for (const format of ["ndjson", "csv"] as const) {
    const exported = session.model;
    const file = world.writeFile(`export.${format}`, await exportOf(session.node, format));
    if (world.dice.chance(0.5)) {
      const emptyNode = await world.openNode({ history });
      await importAndUndo(`${format} into an empty database`, emptyNode, file, new Model(world.schema), exported);
    } else {
      await changeExportedValues(world, session, format);
      await importAndUndo(`${format} into the same database`, session.node, file, session.model, exported);
    }
  }
};

const exportOf = async (node: Node, format: "ndjson" | "csv"): Promise<string> => {
  const lines = await httpClientOf(node)("GET", `/export?filter=${encodeURIComponent('kind ne "group"')}`);
  if (format === "ndjson") return lines;
  const chunks: Uint8Array[] = [];
  const readLines = async function* () {
    yield Buffer.from(lines);
  };
  for await (const chunk of productOf(node).imports.tableOf(readLines, "point")) chunks.push(chunk);
  return Buffer.concat(chunks).toString();
};

const importAndUndo = async (topic: string, node: Node, file: string, before: Model, after: Model): Promise<void> => {
  const { importFile, undoImport } = productOf(node).importFile;
  // An unedited export reverts later changes only with `replace`.
  const replace = before.uuidsOf("item").length > 0;
  const { id } = await expectAccepted(topic, () => importFile(asReplica(node), file, { replace }));
  await expectEntries(topic, node, after);
  if (id !== undefined) await expectAccepted(`${topic}, undo`, () => undoImport(asReplica(node), id));
  await expectEntries(`${topic}, undo`, node, before);
};

/** Changes one exported value of each item, so that importing the export has something to revert. */
const changeExportedValues = async (world: World, session: Session, format: "ndjson" | "csv"): Promise<void> => {
  const { dice } = world;
  for (const uuid of session.model.uuidsOf("item")) {
    const { model } = session;
    const stored = model.stored(uuid);
    // An import writes one row at a time, so it cannot swap two keys. A revert skips what the history does not record.
    const attribute = dice.pickAny(
      freeAttributesOf(model).filter(
        (one) => stored[one.name] !== undefined && keyNamesOf(one).length === 0 && one.rules.history !== false,
      ),
    );
    if (attribute === undefined) continue;
    const { name } = attribute;
    const call = { kind: "item", method: "modify", uuid, values: { [name]: drawValue(dice, attribute) } } as const;
    const [had, changed] = [stored[name], model.after(call)?.stored(uuid)[name]];
    // A CSV file changes only its columns, and has no column for a member that is added later.
    const hasColumns = format === "ndjson" || isSame(pathsOf(changed), pathsOf(had));
    if (hasColumns && !isSame(changed, had)) await session.make(call);
  }
};

const pathsOf = (value: unknown): unknown =>
  isPlainObject(value) ? Object.fromEntries(Object.entries(value).map(([key, one]) => [key, pathsOf(one)])) : "leaf";
