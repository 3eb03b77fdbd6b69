// Imports two editions of a file with a key, as in "Import a price list" in docs/guides/import-and-export.md.
import type { Uuid } from "@concordat/replica";
import { expectEntries } from "../comparison.js";
import { expectAccepted, expectSame } from "../difference.js";
import { freeAttributesOf } from "../draw/draw-call.js";
import { drawValue } from "../draw/draw-value.js";
import { type Format, fitsFile, importRows } from "../interfaces/import-files.js";
import { uuidsOf } from "../interfaces/typed-calls.js";
import type { Call } from "../model/calls.js";
import type { Model } from "../model/model.js";
import { AREAS, type Attribute, attributeOf, keyNamesOf } from "../model/schema.js";
import { filterValues, type Values } from "../model/values.js";
import { Session } from "../session.js";
import { asReplica, type World } from "../world.js";

export const repeatedImports = async (world: World): Promise<void> => {
  const { dice } = world;
  const { undoImport } = world.product.importFile;
  const session = new Session(world, await world.openNode({ history: dice.chance(0.5) }));
  const { node } = session;
  const code = attributeOf(world.schema, "item", "code");
  const others = freeAttributesOf(session.model).filter((attribute) => attribute !== code);
  const drawCell = (format: Format, attribute: Attribute): unknown =>
    Array.from({ length: 4 }, () => drawValue(dice, attribute)).find((value) => fitsFile(format, attribute, value));

  const format = dice.pick(["csv", "json"] as const);
  const file = { format, kind: "item", nameField: dice.pick(["name", "storedName"] as const) } as const;
  const columns = others.filter(
    (attribute) => attribute.rules.required || (keyNamesOf(attribute).length === 0 && drawCell(format, attribute)),
  );
  const rows = [1, 2, 3].map((shelf): Values => {
    const cells = [code, ...columns].map((attribute) => [attribute.name, drawCell(format, attribute)]);
    return { area: AREAS[0], shelf, ...Object.fromEntries(cells) };
  });

  let last: readonly Values[] | undefined;
  /** Imports the rows, and returns the import's ID. The model saves the changed cells of each row. */
  const importEdition = async (topic: string, edition: readonly Values[], changes: readonly Values[]) => {
    const key = keyNamesOf(code);
    const counters = columns.filter(({ merge, name }) => merge === "counter" && changes.some((row) => name in row));
    const since = last && { rows: last, counters: counters.map(({ name }) => name) };
    const { id } = await expectAccepted(topic, () => importRows(world, node, file, edition, { key, since }));
    last = edition;
    for (const [index, row] of edition.entries()) {
      // The manual does not say which UUID a new row gets.
      const [uuid] = uuidsOf((await node.kinds.item.query({ where: { shelf: row.shelf } })).entries);
      const values = { code: row.code, shelf: row.shelf, ...changes[index] };
      session.model = session.model.after(saveOf(values, uuid)) as Model;
    }
    await expectEntries(topic, node, session.model);
    return id;
  };

  const first = acceptedRows(session.model, rows);
  if (first.length === 0) return;
  await importEdition("first edition", first, first);

  // The second edition changes one column, and somebody changes another attribute in the database.
  const changed = dice.pickAny(columns.filter((one) => keyNamesOf(one).length === 0 && one.rules.history !== false));
  const edited = dice.pick(others.filter((one) => one !== changed));
  const uuid = dice.pick(session.model.uuidsOf("item"));
  await session.make({ kind: "item", method: "modify", uuid, values: { [edited.name]: drawValue(dice, edited) } });
  const before = session.model;
  const changes = first.map((row): Values => {
    const cells = changed ? { [changed.name]: drawCell(format, changed) } : {};
    const isValid = before.after(saveOf({ code: row.code, shelf: row.shelf, ...cells })) !== undefined;
    return filterValues(cells, (cell) => isValid && cell !== undefined);
  });
  const second = first.map((row, index) => ({ ...row, ...changes[index] }));
  const id = await importEdition("second edition", second, changes);

  const again = await importEdition("the same edition again", second, []);
  expectSame("the same edition again", again, undefined, () => "the ID of an import that should write nothing");
  if (id !== undefined) await expectAccepted("undo", () => undoImport(asReplica(node), id));
  await expectEntries("undo", node, before);
};

const saveOf = (values: Values, uuid?: Uuid): Call => ({ kind: "item", method: "save", by: "code", uuid, values });

/** Returns the rows that are complete, that have distinct keys, and that violate no constraint together. */
const acceptedRows = (empty: Model, rows: readonly Values[]): Values[] => {
  const { convert } = attributeOf(empty.schema, "item", "code");
  let model = empty;
  return rows.filter((row) => {
    if (Object.values(row).includes(undefined) || convert(row.code) === "") return false;
    const next = model.after({ kind: "item", method: "create", uuid: String(row.shelf) as Uuid, values: row });
    model = next ?? model;
    return next !== undefined;
  });
};
