import type { EntryJson, SchemaJson } from "@concordat/http-api/json";
import { ChevronLeft, ChevronRight, Database, Plus, SearchX, Upload } from "lucide-preact";
import { useRef } from "preact/hooks";
import { rowsWithDrafts } from "../../daemon/use-cells.js";
import { useColumns } from "../../daemon/use-columns.js";
import { useDefaultOrder } from "../../daemon/use-default-order.js";
import { useKeptOrder } from "../../daemon/use-kept-order.js";
import { useMatchCount } from "../../daemon/use-match-count.js";
import { useTargets } from "../../daemon/use-related.js";
import { goTo } from "../../daemon/use-route.js";
import { useSelection } from "../../daemon/use-selection.js";
import { useTable } from "../../daemon/use-table.js";
import { mayCreate } from "../../model/data/areas.js";
import { type Column, columnsFor, KIND, rulesOf } from "../../model/data/columns.js";
import { joined, ofKind, suggestFilter } from "../../model/data/conditions.js";
import { filterWords, observedDisplay } from "../../model/data/filter-words.js";
import { firstColumns, namingAttribute, SHOWN_AT_FIRST } from "../../model/data/grid-columns.js";
import { countText, listState } from "../../model/data/list-state.js";
import { type DisplayOf, declaredDisplay, meantFilter } from "../../model/data/meant-filter.js";
import { addressOf, type TableRoute } from "../../model/data/route.js";
import { type DefaultOrder, isSortable, isSortedByLocale, parseSort } from "../../model/data/sort-order.js";
import { ownValue } from "../../model/data/value.js";
import { formatCount } from "../../model/quantity.js";
import { Button, LinkButton } from "../button.js";
import { EmptyState } from "../empty-state.js";
import { PageHeader } from "../page-header.js";
import { useShell } from "../shell-context.js";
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
  const { api, feed, acts, canWrite, areas, schema: whole } = useData();
  const { overview } = useShell();
  const { kind, search, filter, cursor, page = 1 } = route;
  const schema = useSchemaFor(kind);
  const sort = route.sort && isSortable(rulesOf(schema, parseSort(route.sort).name)) ? route.sort : undefined;
  const countMax = total ?? overview.status.totals.liveEntries;
  const usual = useDefaultOrder(api, whole, kind, countMax);
  // Without an order, a search lists its best match first.
  const order: DefaultOrder | undefined = sort === undefined ? (search === undefined ? usual : {}) : { sort };
  // The URL contains the filter as the user typed it, so convert its displayed values to stored values.
  const declared = declaredDisplay(whole, kind);
  const meant = meantFilter(filter, declared);
  const orderBy = order?.isNewestFirst ? "-@createdAt" : undefined;
  // A query on a declared kind can be sorted only by declared attributes. To sort by any other attribute, select the
  // kind with a filter instead.
  const scope = isUndeclared(whole.kinds, kind, order?.sort)
    ? { filter: ofKind(kind, meant) }
    : { kind, filter: meant };
  const isByLocale = order?.sort && isSortedByLocale(rulesOf(schema, parseSort(order.sort).name), countMax);
  const locale = isByLocale ? navigator.language : undefined;
  const reading = useTable(
    api,
    feed,
    order && { ...scope, search, sort: order.sort, orderBy, locale, cursor, limit: PAGE_ENTRIES },
  );
  const previous = useRef(new Map<string, TableRoute>());
  const { rows, next, isIncomplete, isReading, problem, marks, typos } = reading;
  const list = { kind, search, typos, filter: meant };
  const found = { search, typos, filter: ofKind(kind, meant) };
  // A row with unsaved input stays visible, even if its entry no longer matches the filter.
  const withTyped = isReading ? rows : [...rows, ...rowsWithDrafts(kind ?? "", rows)];
  const present = columnsFor(whole, kind, withTyped).filter((column) => kind === undefined || column.name !== KIND);
  const columns = useKeptOrder(present, (column) => column.name, isReading);
  const [choices, choose] = useColumns(kind);
  const selection = useSelection(api, acts, list, rows);
  useHeadingFocus(`${isReading} ${selection.entries.length === 0}`);
  const naming = namingAttribute(withTyped, schema, kind === undefined);
  const isFirst = useFirstColumns(columns, rows);
  const shown = columns.filter(({ name }) => choices[name] ?? (columns.length <= SHOWN_AT_FIRST || isFirst(name)));
  const references = shown.filter(({ rules }) => rules?.reference === true);
  const referred = references.flatMap((column) =>
    rows.flatMap(({ attributes }) => linkedInCell(ownValue(attributes, column.name))),
  );
  const targets = useTargets(api, referred, "");
  const name = kind ?? "All entries";
  const loaded = { rows: useSamples(rows), targets };
  // The display format of an undeclared attribute is known only from the loaded entries, so a condition on such an
  // attribute is converted to stored values as soon as the user enters it.
  const observed: DisplayOf = (path) => (declared(path) ? undefined : observedDisplay(whole, kind, loaded)(path));
  const show = (more: TableRoute): void =>
    goTo({ view: "table", kind, sort, ...more, filter: meantFilter(more.filter, observed) });
  const isAll = search === undefined && filter === undefined;
  const before = cursor === undefined ? undefined : previous.current.get(cursor);
  const hasPages = (next ?? cursor) !== undefined;
  const counted = useMatchCount(api, feed, hasPages && !isAll ? list : undefined);
  const matches = isAll ? total : counted;
  const isEmpty = !isReading && !isIncomplete && problem === undefined && withTyped.length === 0;
  const canCreate = canWrite && mayCreate(areas, schema);
  const words = filterWords(whole, kind, loaded);
  const suggested = suggestFilter(search ?? "", words.attributes);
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
            words={words}
            displayOf={(path) => declared(path) ?? observed(path)}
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
          more={hasPages ? `Select all ${countText(matches, isAll)}` : undefined}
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
      {isIncomplete && (
        <p role="alert" class="problem">
          This list may be incomplete, because disk damage has made some entries unreadable.
        </p>
      )}
      {typos && rows.length > 0 && (
        <p role="status" class="hint">
          The search for “<bdi>{search}</bdi>” found no exact match, so it lists entries with similar words.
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
          sort={order?.sort}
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
            {suggested === undefined ? (
              "Try other words, or remove a filter."
            ) : (
              <>
                A filter compares with the words eq, ne, gt, ge, lt and le. Its numbers have a decimal point, and its
                strings have quotes.{" "}
                <Button isSmall onClick={() => show({ filter: joined(filter, suggested) })}>
                  Filter by {suggested}
                </Button>
              </>
            )}
          </EmptyState>
        ))}
      <div class="table-foot">
        {/* Screen readers announce the result of a search, but not its progress or other people's writes. */}
        <p role="status" class={isEmpty ? "unseen" : ""} aria-busy={isReading} aria-live={isAll ? "off" : "polite"}>
          {problem === undefined && listState({ ...reading, shown: rows.length }, { total, matches, isAll, hasPages })}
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

/** Returns whether `sort` names an attribute that the kind does not declare. */
const isUndeclared = (kinds: SchemaJson["kinds"], kind: string | undefined, sort: string | undefined): boolean =>
  kind !== undefined &&
  sort !== undefined &&
  Object.hasOwn(kinds ?? {}, kind) &&
  !Object.hasOwn(kinds?.[kind] ?? {}, parseSort(sort).name);

/**
 * Picks the default columns from the first rows that load, so that live updates do not change the columns. An attribute
 * that is declared later is shown too.
 */
const useFirstColumns = (columns: readonly Column[], rows: readonly EntryJson[]): ((name: string) => boolean) => {
  const first = useRef<{ readonly offered: readonly Column[]; readonly picked: ReadonlySet<string> }>(undefined);
  if (first.current === undefined && rows.length > 0)
    first.current = { offered: columns, picked: firstColumns(columns, rows) };
  const isDeclaredIn = (among: readonly Column[], name: string) => among.some((one) => one.name === name && one.rules);
  const { offered = columns, picked } = first.current ?? {};
  return (name) => picked?.has(name) || (isDeclaredIn(columns, name) && !isDeclaredIn(offered, name));
};

/**
 * Returns sample rows for filter autocompletion: the current rows, plus a previously loaded row for each attribute that
 * the current rows lack.
 */
const useSamples = (rows: readonly EntryJson[]): readonly EntryJson[] => {
  const examples = useRef(new Map<string, EntryJson>()).current;
  for (const row of rows) for (const name of Object.keys(row.attributes)) examples.set(name, row);
  return [...new Set([...rows, ...examples.values()])];
};
