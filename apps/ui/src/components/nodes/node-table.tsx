import { Search, SearchX } from "lucide-preact";
import { useMemo } from "preact/hooks";
import { replaceRoute } from "../../daemon/use-route.js";
import { hrefOf } from "../../model/app-route.js";
import { hasState, NODE_STATES, type NodeQuery, type NodeStateFilter, selectNodes } from "../../model/node-query.js";
import { NODE_ROLES, type NodeRow, ROLE_LABELS } from "../../model/node-rows.js";
import { formatCount, formatDuration } from "../../model/quantity.js";
import { Age } from "../age.js";
import { Badge } from "../badge.js";
import { Button } from "../button.js";
import { EmptyState } from "../empty-state.js";
import { PagedTable } from "../paged-table.js";
import type { Column } from "../table.js";
import { ToneText } from "../tone-mark.js";
import { AreaBadges } from "./area-badges.js";

const PAGE_SIZE = 50;

/** Renders the table of all nodes with its search and filters, which are kept in the URL. */
export const NodeTable = ({ rows, query }: { readonly rows: readonly NodeRow[]; readonly query: NodeQuery }) => {
  const { search, role, state, sort, page = 1 } = query;
  const found = useMemo(() => selectNodes(rows, { search, role, state, sort }), [rows, search, role, state, sort]);
  const change = (changed: NodeQuery): void => replaceRoute({ ...query, page: 1, ...changed, view: "nodes" });
  const isFiltered = Boolean(search || role || state);
  return (
    <>
      {(rows.length > 1 || isFiltered) && (
        <search class="filters" aria-label="Nodes">
          <div class="search-field">
            <Search />
            <input
              type="search"
              aria-label="Search nodes"
              placeholder="Search by name, area or version"
              value={search ?? ""}
              onInput={({ currentTarget }) => change({ search: currentTarget.value })}
            />
          </div>
          <Filter
            label="Role"
            all="All roles"
            value={role}
            choices={NODE_ROLES.map((one) => [one, ROLE_LABELS[one], rows.filter((row) => row.role === one).length])}
            onValue={(value) => change({ role: value })}
          />
          <Filter
            label="Status"
            all="Any status"
            value={state}
            choices={NODE_STATES.map((one) => [
              one,
              STATE_LABELS[one],
              rows.filter((row) => hasState(row, one)).length,
            ])}
            onValue={(value) => change({ state: value })}
          />
          <p class="hint" role="status">
            {isFiltered && `${formatCount(found.length)} of ${formatCount(rows.length)} nodes`}
          </p>
        </search>
      )}
      {found.length === 0 ? (
        <EmptyState
          icon={SearchX}
          title="No node matches"
          action={<Button onClick={() => replaceRoute({ view: "nodes" })}>Clear the filters</Button>}
        />
      ) : (
        <div class="node-table">
          <PagedTable
            label="nodes"
            columns={COLUMNS}
            rows={found}
            keyOf={({ name, member }) => member?.id ?? name}
            {...(sort && { sort: { label: sort.replace(/^-/, ""), isDescending: sort.startsWith("-") } })}
            onSort={({ label, isDescending }) => change({ sort: `${isDescending ? "-" : ""}${label}` })}
            pageSize={PAGE_SIZE}
            page={page}
            onPage={(to) => change({ page: to })}
          />
        </div>
      )}
    </>
  );
};

const STATE_LABELS: Readonly<Record<NodeStateFilter, string>> = {
  online: "Online",
  offline: "Offline",
  attention: "Needs attention",
};

interface FilterProps<Value> {
  readonly label: string;
  /** The label of the option that turns the filter off. */
  readonly all: string;
  readonly value: Value | undefined;
  readonly choices: readonly (readonly [value: Value, label: string, count: number])[];
  readonly onValue: (value: Value | undefined) => void;
}

const Filter = <Value extends string>({ label, all, value, choices, onValue }: FilterProps<Value>) => (
  <select
    aria-label={label}
    value={value ?? ""}
    onChange={({ currentTarget }) => onValue(choices.find(([one]) => one === currentTarget.value)?.[0])}
  >
    <option value="">{all}</option>
    {choices.map(([one, name, count]) => (
      <option key={one} value={one}>
        {name} ({formatCount(count)})
      </option>
    ))}
  </select>
);

const UNKNOWN = <span class="soft">—</span>;

const COLUMNS: readonly Column<NodeRow>[] = [
  {
    label: "Name",
    cell: ({ name, label, isSelf }) => (
      <>
        <a href={hrefOf({ view: "node", name: isSelf ? undefined : name })}>{label}</a>{" "}
        {isSelf && <Badge>This node</Badge>}
      </>
    ),
  },
  { label: "Role", cell: ({ role }) => ROLE_LABELS[role] },
  {
    label: "Status",
    cell: ({ state, tone, lastSeenAt }) => (
      <>
        <ToneText tone={tone}>{state}</ToneText>{" "}
        {lastSeenAt !== undefined && (
          <span class="last-seen">
            seen <Age at={lastSeenAt} />
          </span>
        )}
      </>
    ),
  },
  { label: "Lag", type: "number", cell: ({ lagMs }) => (lagMs === undefined ? UNKNOWN : formatDuration(lagMs)) },
  { label: "Version", cell: ({ version }) => version ?? UNKNOWN },
  {
    label: "Areas",
    type: "wide",
    cell: ({ areas, member }) => {
      if (areas === undefined) return <span class="soft">All data</span>;
      return member?.isRetiring ? UNKNOWN : <AreaBadges areas={areas.reads} writes={areas.writes} max={4} />;
    },
  },
];
