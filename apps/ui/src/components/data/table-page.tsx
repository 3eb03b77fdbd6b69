import type { EntryJson, Json, SchemaJson } from "@concordat/http-api/json";
import { useRef, useState } from "preact/hooks";
import { DECIMAL, fileAddress, type ListQuery } from "../../daemon/data-api.js";
import { rowsWithDrafts } from "../../daemon/use-cells.js";
import { useColumns } from "../../daemon/use-columns.js";
import { useKeptOrder } from "../../daemon/use-kept-order.js";
import { useTargets } from "../../daemon/use-related.js";
import { goTo } from "../../daemon/use-route.js";
import { type TableReading, useTable } from "../../daemon/use-table.js";
import { commandOf } from "../../daemon/write-entries.js";
import { type Column, columnsOf, KIND, rulesOf } from "../../model/data/columns.js";
import { joined, ofKind } from "../../model/data/conditions.js";
import { firstColumns, namingAttribute, SHOWN_AT_FIRST } from "../../model/data/grid-columns.js";
import { parseSort, sortedBy } from "../../model/data/local-order.js";
import { addressOf, type TableRoute } from "../../model/data/route.js";
import { ownValue } from "../../model/data/value.js";
import { formatCount, formatEntries } from "../../model/quantity.js";
import { CommandLine } from "../command-line.js";
import { ColumnMenu } from "./column-menu.js";
import { ConditionChips, ReferredMatches } from "./condition-chips.js";
import { useData, useSchemaFor } from "./data-context.js";
import { EntryGrid } from "./entry-grid.js";
import { PageTitle } from "./page-title.js";
import { SearchBox } from "./search-box.js";
import { TickedActions } from "./ticked-actions.js";
import { linkedInCell } from "./value-view.js";

export interface TablePageProps {
  readonly route: TableRoute;
  /** The number of entries of the selected kind (or of all kinds), if it is known. */
  readonly total: number | undefined;
}

const PAGE_ENTRIES = 50;

/** Renders the entries of a kind as a table with filtering, sorting and pagination. */
export const TablePage = ({ route, total }: TablePageProps) => {
  const { api, feed, canWrite } = useData();
  const { kind, search, filter, sort, cursor, page = 1 } = route;
  const schema = useSchemaFor(kind);
  const isOrdered = sort !== undefined && rulesOf(schema, parseSort(sort).name)?.ordered === true;
  const asked = { kind, search, filter, sort: isOrdered ? sort : undefined };
  const reading = useTable(api, feed, { ...asked, cursor, limit: PAGE_ENTRIES });
  const previous = useRef(new Map<string, TableRoute>());
  const { rows, next, isReading, problem, marks } = reading;
  const known = useKnownColumns(schema, `${kind}`, rows);
  const isWhole = !isReading && next === undefined && cursor === undefined;
  const entries = sort !== undefined && !isOrdered && isWhole ? sortedBy(rows, sort) : rows;
  // A row with unsaved input stays visible, even if its entry no longer matches the filter.
  const withTyped = isReading ? rows : [...rows, ...rowsWithDrafts(kind ?? "", rows)];
  const present = columnsOf(schema, withTyped).filter((column) => kind === undefined || column.name !== KIND);
  const columns = useKeptOrder(present, (column) => column.name, isReading);
  const [choices, choose] = useColumns(kind);
  const [ticked, setTicked] = useState<ReadonlySet<string>>(new Set());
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
  return (
    <section class="table-page" aria-labelledby="table-title">
      <div class="heading">
        <PageTitle id="table-title" tab={search === undefined ? name : `${search} · ${name}`} part={isReading}>
          {name}
        </PageTitle>
        {canWrite && (
          <a class="button" href={addressOf({ view: "new", kind })}>
            New entry
          </a>
        )}
      </div>
      <SearchBox
        search={search}
        filter={filter}
        words={{ attributes: known.map((column) => column.name), valuesOf: (attribute) => valuesIn(rows, attribute) }}
        onFind={show}
        onUuid={(uuid) => goTo({ view: "entry", uuid })}
      />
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
        <>
          <div class="grid-tools">
            <ColumnMenu columns={columns} shown={new Set(shown.map((column) => column.name))} onChoose={choose} />
            <TickedActions
              entries={entries.filter(({ uuid }) => ticked.has(uuid))}
              rows={rows}
              columns={columns}
              onDone={() => setTicked(new Set())}
            />
          </div>
          <EntryGrid
            caption={`${name}, page ${page}`}
            naming={columns.find((column) => column.name === naming)}
            columns={shown.filter((column) => column.name !== naming)}
            targets={targets}
            entries={entries}
            isReading={isReading}
            marks={marks}
            route={{ ...route, sort: isOrdered || isWhole ? sort : undefined }}
            isWhole={isWhole}
            ticked={ticked}
            onTick={setTicked}
            onOnly={(condition) => show({ search, filter: joined(filter, condition) })}
          />
        </>
      )}
      <div class="table-foot">
        {/* Screen readers announce the result of a search, but not its progress or other people's writes. */}
        <p role="status" aria-busy={isReading} aria-live={isAll ? "off" : "polite"}>
          {problem === undefined && stateOf(reading, total, isAll, isOrdered ? sort : undefined)}
        </p>
        {cursor !== undefined && (
          <a href={addressOf({ view: "table", ...(before ?? { kind, search, filter, sort }) })}>
            {before ? "Previous page" : "First page"}
          </a>
        )}
        {next !== undefined && !isReading && (
          <a
            href={addressOf({ view: "table", kind, search, filter, sort, cursor: next, page: page + 1 })}
            onClick={() => previous.current.set(next, route)}
          >
            Next page
          </a>
        )}
      </div>
      {!isReading && rows.length > 0 && (
        <ExportLinks found={{ search, filter: ofKind(kind, filter) }} name={kind ?? "entries"} />
      )}
    </section>
  );
};

const stateOf = (
  { rows, next, searched, isReading }: TableReading,
  total: number | undefined,
  isAll: boolean,
  sort: string | undefined,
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
  const lacking = sort === undefined ? "" : ` Entries with no value for ${parseSort(sort).name} are not shown.`;
  const of = isAll && total !== undefined && total > rows.length ? ` of ${formatCount(total)}` : "";
  const more = next !== undefined && of === "" ? ", with more on the next page" : "";
  return `${formatCount(rows.length)}${of} ${rows.length === 1 && of === "" ? "entry" : "entries"}${among}${more}.${lacking}`;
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

/** Renders the links for downloading the current list, and the equivalent `concordat export` commands. */
const ExportLinks = ({
  found,
  name,
}: {
  readonly found: Pick<ListQuery, "search" | "filter">;
  readonly name: string;
}) => {
  const { command } = useData();
  const file = name.replace(/[^\p{L}\p{N}-]+/gu, "-");
  return (
    <details class="export-links">
      <summary>Export</summary>
      <p>
        <a href={fileAddress("csv", found)} download={`${file}.csv`}>
          CSV (for spreadsheets)
        </a>
        <a href={fileAddress("ndjson", found)} download={`${file}.ndjson`}>
          NDJSON (for scripts)
        </a>
      </p>
      {found.search === undefined && (
        <>
          <CommandLine
            command={commandOf({ act: "export", filter: found.filter, csv: true, comma: DECIMAL === "comma" }, command)}
          />
          <CommandLine command={commandOf({ act: "export", filter: found.filter }, command)} />
        </>
      )}
    </details>
  );
};
