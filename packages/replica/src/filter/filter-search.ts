import type { Entry } from "../api/entry.js";
import { type EntryKind, KIND } from "../api/entry-kinds.js";
import { rulesOf } from "../api/schema.js";
import { priorityByMark, Search, type SearchedFields, searchedNamesOf } from "../read/search.js";
import { type PriorityOf, UNSEARCHED } from "../read/search-rank.js";
import {
  AREA_FIELD,
  areaOf,
  FIELD,
  fieldOf,
  kindOfEntry,
  lineInKind,
  type SearchScope,
} from "../read/searched-line.js";
import type { FilterSearch } from "./filter-condition.js";
import { attributeNamed, attributesOfName, filterView, untypedEntry, valueNamed } from "./named-values.js";

/**
 * Parses the search of a filter. Unlike the library, a filter also finds the words in undeclared attributes and in
 * values of the wrong type, and `searchIn` may have paths. The search ranks the views of a `FilteredQuery`.
 *
 * @throws ReplicaError `invalid_argument` if the search is too long.
 */
export const parseFilterSearch = (
  { searchIn, typos, words }: FilterSearch,
  of: EntryKind | undefined,
  scope: SearchScope,
): Search => {
  const indexedPriorityOf = of ? priorityInKind(searchIn, of, scope) : priorityByMark(searchIn?.map(attributesOfName));
  const fields: SearchedFields =
    of && (searchIn ?? []).every((name) => attributeNamed(of, name))
      ? {
          lineOf: (view) => lineInKind(view, of, scope),
          priorityOf: indexedPriorityOf,
          indexedPriorityOf,
          isExact: true,
        }
      : {
          lineOf: (view) => lineOfNames(view, searchIn, of, scope),
          priorityOf: (_, position) => (searchIn ? position : 0),
          indexedPriorityOf,
          isExact: false,
        };
  return new Search({ search: words, typos }, fields);
};

/** Returns the priorities of the fields of `lineInKind`. By default, undeclared attributes rank last. */
const priorityInKind = (searchIn: readonly string[] | undefined, kind: EntryKind, scope: SearchScope): PriorityOf => {
  const searched = (searchIn ?? searchedNamesOf(kind, scope)).map((name) =>
    attributeNamed(kind, name) ? [name] : attributesOfName(name),
  );
  const declared = [...kind.attributes.values()].map((attribute) =>
    searched.findIndex((names) => names.some((name) => attributeNamed(kind, name) === attribute)),
  );
  const undeclared = searched.map((names) => names.filter((name) => !attributeNamed(kind, name)));
  const byMark = priorityByMark(undeclared);
  return (mark, position) => {
    if (mark === FIELD) return declared[position % declared.length] as number;
    if (searchIn === undefined) return mark === AREA_FIELD ? UNSEARCHED : searched.length;
    return undeclared.some(({ length }) => length > 0) ? byMark(mark, position) : UNSEARCHED;
  };
};

const lineOfNames = (
  view: Entry,
  searchIn: readonly string[] | undefined,
  of: EntryKind | undefined,
  scope: SearchScope,
): string => {
  const entry = untypedEntry(view);
  const kind = of ?? kindOfEntry(entry, scope);
  const values = filterView(entry, kind, of && view);
  const rulesNamed = (name: string) => attributeNamed(kind, name)?.rules ?? rulesOf(scope.constraints.schema, name);
  const isArea = (name: string): boolean => (attributeNamed(kind, name)?.stored ?? name) === areaOf(kind, scope);
  // Of a file, only the name is searched.
  const isHidden = (name: string): boolean =>
    name === KIND || attributesOfName(name).some((own) => own !== name && rulesNamed(own)?.type === "file");
  const names = searchIn ?? Object.keys(values).filter((name) => !isArea(name));
  return names.map((name) => fieldOf(!isHidden(name) && valueNamed(values, name), rulesNamed(name))).join("");
};
