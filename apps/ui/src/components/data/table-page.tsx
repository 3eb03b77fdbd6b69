import type { EntryJson, Json, SchemaJson } from "@concordat/http-api/json";
import { ChevronLeft, ChevronRight, Database, Plus, SearchX, Upload } from "lucide-preact";
import { useRef } from "preact/hooks";
import { rowsWithDrafts } from "../../daemon/use-cells.js";
import { useColumns } from "../../daemon/use-columns.js";
import { useKeptOrder } from "../../daemon/use-kept-order.js";
import { useTargets } from "../../daemon/use-related.js";
import { goTo } from "../../daemon/use-route.js";
import { useSelection } from "../../daemon/use-selection.js";
import { type TableReading, useTable } from "../../daemon/use-table.js";
import { mayCreate } from "../../model/data/areas.js";
import { type Column, columnsOf, KIND, rulesOf } from "../../model/data/columns.js";
import { joined, ofKind } from "../../model/data/conditions.js";
import { firstColumns, namingAttribute, SHOWN_AT_FIRST } from "../../model/data/grid-columns.js";
import { addressOf, type TableRoute } from "../../model/data/route.js";
import { parseSort } from "../../model/data/sort-order.js";
import { ownValue } from "../../model/data/value.js";
import { formatCount, formatEntries } from "../../model/quantity.js";
import { LinkButton } from "../button.js";
import { EmptyState } from "../empty-state.js";
import { PageHeader } from "../page-header.js";
import { BulkActions } from "./bulk-actions.js";
import { ColumnMenu } from "./column-menu.js";
import { ConditionChips, ReferredMatches } from "./condition-chips.js";
import { useData, useSchemaFor } from "./data-context.js";
import { EntryGrid } from "./entry-grid.js";
import { ExportMenu } from "./export-menu.js";
import { SearchBox } from "./search-box.js";
import { useHeadingFocus } from "./use-heading-focus.js";
import { linkedInCell } from "./value-view.js";

export interface TablePageProps {
  readonly route: TableRoute;
  /** The number of entries of the selected kind (or of all kinds), if it is known. */
  readonly total: number | undefined;
}

const PAGE_ENTRIES = 50;

/** Renders the entries of a kind as a table with filtering, sorting and pagination. */
export const TablePage = ({ route, total }: TablePageProps) => {
  const {
    api,
    feed,
    canWrite,
    areas,
    schema: { kinds },
  } = useData();
  const { kind, search, filter, sort, cursor, page = 1 } = route;
  const schema = useSchemaFor(kind);
  // The node sorts a declared kind only by its declared attributes, but it sorts the matches of a filter by any.
  const scope = isUndeclared(kinds, kind, sort) ? { filter: ofKind(kind, filter) } : { kind, filter };
  const reading = useTable(api, feed, { ...scope, search, sort, cursor, limit: PAGE_ENTRIES });
  const previous = useRef(new Map<string, TableRoute>());
  const { rows, next, isReading, problem, marks } = reading;
  const known = useKnownColumns(schema, `${kind}`, rows);
  // A row with unsaved input stays visible, even if its entry no longer matches the filter.
  const withTyped = isReading ? rows : [...rows, ...rowsWithDrafts(kind ?? "", rows)];
  const present = columnsOf(schema, withTyped).filter((column) => kind === undefined || column.name !== KIND);
  const columns = useKeptOrder(present, (column) => column.name, isReading);
  const [choices, choose] = useColumns(kind);
  const selection = useSelection(api, route, rows);
  useHeadingFocus(`${isReading} ${selection.entries.length === 0}`);
  const naming = namingAttribute(withTyped, schema, kind === undefined);
  const first = useFirstColumns(columns, rows);
  const shown = columns.filter(({ name }) => choices[name] ?? (columns.length <= SHOWN_AT_FIRST || first.has(name)));
  const references = shown.filter(({ rules }) => rules?.reference === true);
  const referred = references.flatMap((column) =>
    rows.flatMap(({ attributes }) => linkedInCell(ownValue(attributes, column.name))),
  );
  const targets = useTargets(api, referred, "");
  const name = kind ?? "All entries";
  const show = (more: TableRoute): void => goTo({ view: "table", kind, sort, ...more });
  const isAll = search === undefined && filter === undefined;
  const before = cursor === undefined ? undefined : previous.current.get(cursor);
  const found = { search, filter: ofKind(kind, filter) };
  const hasPages = (next ?? cursor) !== undefined;
  const isEmpty = !isReading && problem === undefined && withTyped.length === 0;
  const canCreate = canWrite && mayCreate(areas, schema);
  const importHref = addressOf({ view: "import", kind });
  return (
    <section class="table-page" aria-labelledby="table-title">
      <PageHeader id="table-title" title={name}>
        {canCreate && (
          <>
            <LinkButton icon={Upload} href={importHref}>
              Import
            </LinkButton>
            <LinkButton variant="primary" icon={Plus} href={addressOf({ view: "new", kind })}>
              New entry
            </LinkButton>
          </>
        )}
      </PageHeader>
      <div class="toolbar">
        <div class="grid-tools">
          <SearchBox
            search={search}
            filter={filter}
            words={{ attributes: known.map((one) => one.name), valuesOf: (attribute) => valuesIn(rows, attribute) }}
            onFind={show}
            onUuid={(uuid) => goTo({ view: "entry", uuid })}
          />
          {!isEmpty && (
            <>
              <ColumnMenu columns={columns} shown={new Set(shown.map((column) => column.name))} onChoose={choose} />
              <ExportMenu found={found} name={kind ?? "entries"} />
            </>
          )}
        </div>
        <BulkActions
          selection={selection}
          rows={rows}
          columns={columns}
          found={found}
          more={hasPages ? `Select all ${isAll && total ? formatEntries(total) : "matches"}` : undefined}
        />
      </div>
      <ConditionChips route={route} />
      {search !== undefined && (
        <ReferredMatches
          route={route}
          references={Object.keys(schema.attributes).filter((name) => rulesOf(schema, name)?.reference)}
        />
      )}
      {problem !== undefined && (
        <p role="alert" class="problem">
          {problem}
        </p>
      )}
      {withTyped.length > 0 && (
        <EntryGrid
          caption={`${name}, page ${page}`}
          naming={columns.find((column) => column.name === naming)}
          columns={shown.filter((column) => column.name !== naming)}
          targets={targets}
          entries={rows}
          isReading={isReading}
          marks={marks}
          route={route}
          ticked={selection.ticked}
          onTick={selection.tick}
          onOnly={(condition) => show({ search, filter: joined(filter, condition) })}
        />
      )}
      {isEmpty &&
        (isAll && !hasPages ? (
          <EmptyState icon={Database} title="No entries yet">
            {canCreate
              ? "Create the first entry, or import a CSV or JSON file."
              : "Entries appear here as they arrive."}
          </EmptyState>
        ) : (
          <EmptyState icon={SearchX} title="Nothing matches">
            Try other words, or remove a filter.
          </EmptyState>
        ))}
      <div class="table-foot">
        {/* Screen readers announce the result of a search, but not its progress or other people's writes. */}
        <p role="status" class={isEmpty ? "unseen" : ""} aria-busy={isReading} aria-live={isAll ? "off" : "polite"}>
          {problem === undefined && stateOf(reading, total, isAll)}
        </p>
        {hasPages && <span class="soft">Page {formatCount(page)}</span>}
        {cursor !== undefined && (
          <LinkButton
            isSmall
            icon={ChevronLeft}
            href={addressOf({ view: "table", ...(before ?? { kind, search, filter, sort }) })}
          >
            {before ? "Previous page" : "First page"}
          </LinkButton>
        )}
        {next !== undefined && !isReading && (
          <LinkButton
            isSmall
            href={addressOf({ view: "table", kind, search, filter, sort, cursor: next, page: page + 1 })}
            onClick={() => previous.current.set(next, route)}
          >
            Next page
            <ChevronRight />
          </LinkButton>
        )}
      </div>
    </section>
  );
};

/** Returns whether `sort` names an attribute that is missing from the declaration of a kind. */
const isUndeclared = (kinds: SchemaJson["kinds"], kind: string | undefined, sort: string | undefined): boolean =>
  kind !== undefined &&
  sort !== undefined &&
  Object.hasOwn(kinds ?? {}, kind) &&
  !Object.hasOwn(kinds?.[kind] ?? {}, parseSort(sort).name);

const stateOf = (
  { rows, next, searched, isReading }: TableReading,
  total: number | undefined,
  isAll: boolean,
): string => {
  const among = !isAll && searched > rows.length ? ` (searched ${formatEntries(searched)})` : "";
  if (isReading) {
    if (searched === 0) return "Reading…";
    const all =
      total === undefined || total < searched
        ? formatEntries(searched)
        : `${formatCount(searched)} of ${formatEntries(total)}`;
    return `Found ${formatCount(rows.length)}, searched ${all} so far…`;
  }
  if (rows.length === 0) return `No matching entries${among}.`;
  const of = isAll && total !== undefined && total > rows.length ? ` of ${formatCount(total)}` : "";
  const more = next !== undefined && of === "" ? ", with more on the next page" : "";
  return `${formatCount(rows.length)}${of} ${rows.length === 1 && of === "" ? "entry" : "entries"}${among}${more}.`;
};

/** Picks the default columns from the first rows that load, so that live updates do not change the columns. */
const useFirstColumns = (columns: readonly Column[], rows: readonly EntryJson[]): ReadonlySet<string> => {
  const first = useRef<ReadonlySet<string> | undefined>(undefined);
  if (first.current === undefined && rows.length > 0) first.current = firstColumns(columns, rows);
  return first.current ?? new Set();
};

/** Returns all columns seen so far for this kind, so that autocompletion still works when a filter matches nothing. */
const useKnownColumns = (schema: SchemaJson, kind: string, rows: readonly EntryJson[]): readonly Column[] => {
  const seen = useRef({ kind, names: new Set<string>() });
  if (seen.current.kind !== kind) seen.current = { kind, names: new Set() };
  for (const { attributes } of rows) for (const name of Object.keys(attributes)) seen.current.names.add(name);
  const { names } = seen.current;
  const attributes = Object.fromEntries(
    (names.size > 0 ? [...names] : Object.keys(schema.attributes)).map((name) => [name, ""]),
  );
  return columnsOf(schema, [{ attributes }]);
};

const valuesIn = (rows: readonly EntryJson[], name: string): readonly Json[] =>
  rows.flatMap(({ attributes }) =>
    Object.hasOwn(attributes, name) ? [attributes[name] as Json].flat() : [],
  ) as Json[];
