import type { EntryState } from "@concordat/crdt";
import { type EntryKinds, entryKindsOf, fitsType, KIND, kindNamed, type StoredSchema } from "../api/entry-kinds.js";
import { ReplicaError } from "../api/replica-error.js";
import { describedBy } from "../constraint/constraints.js";
import type { Database } from "../database/database.js";
import { ROWS_DESCRIPTION } from "../database/meta.js";
import type { RuleList } from "../database/rule-list.js";
import { visibleValue } from "../merge-type/visible-value.js";
import { shownStates } from "./apply-schema.js";
import { servingFirstDefaults } from "./first-defaults.js";
import { schemaOfRules } from "./stated-rules.js";

/**
 * Rejects kinds that remove a default which an entry still returns without storing it. The first default cannot keep
 * serving such an entry, because it could not be told from a new entry without a value. The entries are read only if a
 * default has been removed.
 *
 * @throws ReplicaError `invalid_schema`.
 */
export const expectKeptDefaults = async (
  database: Database,
  before: EntryKinds | undefined,
  now: EntryKinds,
): Promise<void> => {
  const changes = before ? removedDefaults(before, now) : [];
  if (changes.length === 0) return;
  for await (const states of shownStates(database, new Set([KIND, ...changes.map(({ stored }) => stored)])))
    for (const state of states) {
      const own = state.kind === "live" ? kindNamed(now, storedIn(state, KIND))?.name : undefined;
      const change = changes.find(({ kind, stored }) => kind === own && storedIn(state, stored) === undefined);
      if (change === undefined) continue;
      const { former, kind, name } = change;
      const value = JSON.stringify(former, (_, part) => (typeof part === "bigint" ? Number(part) : part));
      throw new ReplicaError(
        "invalid_schema",
        `Cannot remove the default of ${kind}.${name}, because entries such as ${state.uuid} store no value, and would no longer return ${value}. Keep that default, write it to the entries of the kind that return it, and then remove the default. In an application, call modifyAll({ ${name}: ${value} }, { ${name}: ${value} }).`,
        { entry: state.uuid, attribute: name },
      );
    }
};

/** Compares an application's kinds with the kinds that the database was last opened with. */
export const expectDefaultsAtStart = async (database: Database, now: EntryKinds): Promise<void> =>
  expectKeptDefaults(database, kindsIn(describedBy(await ROWS_DESCRIPTION.read(database.store))), now);

/** Compares the shared schema after an operator's change with the present one. */
export const expectStatedDefaults = (database: Database, list: RuleList): Promise<void> =>
  expectKeptDefaults(
    database,
    servingFirstDefaults(kindsIn(schemaOfRules(database.rules)), database.rules),
    kindsIn(schemaOfRules(list)),
  );

const kindsIn = ({ kinds = {}, unnamed }: Partial<StoredSchema>): EntryKinds => entryKindsOf(kinds, unnamed);

/** A default that no longer fits its attribute's type could not be kept by storing it. */
const removedDefaults = (before: EntryKinds, now: EntryKinds) =>
  [...now.byName.values()].flatMap(({ attributes, name: kind }) =>
    [...attributes.values()].flatMap(({ default: current, rules, stored }) => {
      const { default: former, name = stored } = before.byName.get(kind)?.byStored.get(stored) ?? {};
      const isRegister = (rules.merge ?? "register") === "register";
      const isRemoved = former !== undefined && current === undefined && isRegister && fitsType(former, rules);
      return isRemoved ? [{ kind, name, stored, former }] : [];
    }),
  );

const storedIn = ({ attributes }: EntryState, name: string) => {
  const state = attributes.get(name);
  return state && visibleValue(state, undefined);
};
