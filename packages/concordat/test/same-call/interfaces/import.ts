import type { Model } from "../model/model.js";
import { attributeOf } from "../model/schema.js";
import { isPlainObject, isSame, memberOf, type Values } from "../model/values.js";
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
      if (removesCounter(step)) return () => resetCounters(world, node, step);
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
 * Makes a call with 0 in place of each counter that it removes, because removing an imported counter may leave no
 * value. See "Update" in docs/guides/writing.md.
 */
const resetCounters = async (world: World, node: Node, { after, before, call }: Step): Promise<void> => {
  const { kind, method, values, where } = call;
  for (const uuid of where ? before.select(kind, { where }) : [call.uuid]) {
    const zeros = countersOf(before).filter((name) => after.stored(uuid)[name] === 0 && values?.[name] === undefined);
    const reset = { ...values, ...Object.fromEntries(zeros.map((name) => [name, 0])) };
    await makeCall(world, node, { kind, method: where ? "modify" : method, uuid, values: reset });
  }
};

const rowOf = ({ before, call: { kind, method, uuid, values = {} }, isAccepted }: Step, format: Format) => {
  // A cell has no type, so a value of the wrong type has no equivalent in CSV.
  if (!METHODS[format].includes(method) || (format === "csv" && !isAccepted)) return undefined;
  const current = method === "modify" && uuid ? before.read(uuid) : {};
  const row: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(values)) {
    const attribute = attributeOf(before.schema, kind, name);
    // The members that have no column come from the default.
    const omitsMember = Object.keys(attribute.defaultValue ?? {}).some((key) => memberOf(value, key) === undefined);
    const isRecord =
      ["settings", "withDefaults", "priced"].includes(attribute.typeName) && attribute.merge === "register";
    if (format === "csv" && isRecord && omitsMember) return undefined;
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
