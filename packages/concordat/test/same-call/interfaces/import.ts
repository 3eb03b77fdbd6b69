import type { Model } from "../model/model.js";
import { attributeOf } from "../model/schema.js";
import { isPlainObject, isSame, type Values } from "../model/values.js";
import type { Step } from "../session.js";
import type { Node, World } from "../world.js";
import { type Format, fitsFile, importRows } from "./import-files.js";
import type { Interface } from "./interface.js";
import { makeCall } from "./typed-calls.js";

/** The calls that a row with a UUID stands for. A JSON row replaces its entry, and a CSV row changes its columns. */
const METHODS = { csv: ["create", "modify"], json: ["create", "put"] };

/** Imports each call as a file with one row. */
export const openImports = async (world: World): Promise<Interface> => {
  const node = await world.openNode();
  const { dice } = world;
  return {
    name: "import",
    node,
    prepare: (step) => {
      const { kind, uuid } = step.call;
      if (removesCounter(step)) return () => changeCounters(node, step.before).then(() => makeCall(node, step.call));
      const files = (["csv", "json"] as const).flatMap((format) => {
        const row = rowOf(step, format);
        return row ? [{ format, row }] : [];
      });
      const { format, row } = dice.pickAny(files) ?? {};
      if (format === undefined) return undefined;
      const nameField = dice.pick(["name", "storedName"] as const);
      return () => importRows(world, node, { format, kind, nameField }, [{ uuid, ...row }], { replace: true });
    },
  };
};

const countersOf = ({ schema }: Model): string[] =>
  Object.values(schema.item).flatMap(({ merge, name }) => (merge === "counter" ? [name] : []));

const removesCounter = ({ before, call: { method, values = {} } }: Step): boolean =>
  countersOf(before).some((name) => values[name] === undefined && (method === "put" || Object.hasOwn(values, name)));

/**
 * Changes each counter and changes it back, because removing an imported counter that has never changed leaves no value
 * instead of 0. See "Update" in docs/guides/reading-and-writing.md.
 */
const changeCounters = async (node: Node, model: Model): Promise<void> => {
  for (const uuid of model.uuidsOf("item"))
    for (const name of countersOf(model).filter((one) => model.stored(uuid)[one] !== undefined))
      for (const increment of [1, -1]) await node.kinds.item.modify(uuid, { [name]: { increment } });
};

const rowOf = ({ before, call: { kind, method, uuid, values = {} }, isAccepted }: Step, format: Format) => {
  // A cell has no type, so a value of the wrong type has no equivalent in CSV.
  if (!METHODS[format].includes(method) || (format === "csv" && !isAccepted)) return undefined;
  const current = method === "modify" && uuid ? before.read(uuid) : {};
  const row: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(values)) {
    const attribute = attributeOf(before.schema, kind, name);
    // An export has no defaults, so a file does not write them back.
    if (attribute.isNotIdempotent && before.stored(uuid)[name] === undefined && isSame(value, current[name])) continue;
    const isRecord =
      ["settings", "withDefaults", "priced"].includes(attribute.typeName) && attribute.merge === "register";
    const cells = format === "csv" && isRecord ? memberCellsOf(name, current[name], value) : { [name]: value };
    if (!cells || !Object.values(cells).every((cell) => fitsFile(format, attribute, cell))) return undefined;
    Object.assign(row, cells);
  }
  return Object.keys(row).length > 0 ? row : undefined;
};

/** Returns a column for each member of an object that changes, or `undefined` if a member is removed. */
const memberCellsOf = (name: string, current: unknown = {}, wanted: unknown): Values | undefined => {
  if (!isPlainObject(current) || !isPlainObject(wanted)) return undefined;
  if (Object.keys(current).some((key) => !Object.hasOwn(wanted, key))) return undefined;
  const changed = Object.entries(wanted).filter(([key, member]) => !isSame(member, current[key]));
  return Object.fromEntries(changed.map(([key, member]) => [`${name}.${key}`, member]));
};
