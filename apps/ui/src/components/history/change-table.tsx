import type { RecordedChangeJson } from "@concordat/http-api/json";
import { type NamedEntries, useNamedEntries } from "../../daemon/use-related.js";
import { labelOf } from "../../model/data/columns.js";
import { recordedValues } from "../../model/data/transaction-text.js";
import { formatEntries } from "../../model/quantity.js";
import { Badge } from "../badge.js";
import { ChangeList } from "../data/change-list.js";
import { useData } from "../data/data-context.js";
import { EntryLink } from "../data/entry-link.js";
import { type Column, Table } from "../table.js";

export interface ChangeTableProps {
  readonly changes: readonly RecordedChangeJson[];
  /** The total number of changed entries. `changes` may contain only the first few. */
  readonly total: number;
  /** Whether the changes are a preview of a revert. */
  readonly isPlan: boolean;
}

const TONES = { created: "well", changed: "neutral", deleted: "trouble" } as const;
const DONE = { created: "Created", changed: "Changed", deleted: "Deleted" } as const;
const PLANNED = { created: "Restore", changed: "Replace", deleted: "Delete" } as const;

/** Lists entries with their old and new values. */
export const ChangeTable = ({ changes, total, isPlan }: ChangeTableProps) => {
  const { api } = useData();
  const uuids = changes.filter(({ action }) => action === "changed").map(({ uuid }) => uuid);
  const targets = useNamedEntries(api, uuids, "");
  const columns: readonly Column<RecordedChangeJson>[] = [
    { label: "Entry", cell: (change) => <ChangedEntry change={change} targets={targets} /> },
    { label: "Action", cell: ({ action }) => <Badge tone={TONES[action]}>{(isPlan ? PLANNED : DONE)[action]}</Badge> },
    { label: "Values", type: "wide", cell: (change) => <ChangeList changes={recordedValues(change)} /> },
  ];
  if (changes.length === 0) return null;
  return (
    <>
      <div class="change-table">
        <Table label="Changed entries" columns={columns} rows={changes} keyOf={({ uuid }) => uuid} />
      </div>
      {total > changes.length && <p class="hint">The list omits {formatEntries(total - changes.length)}.</p>}
    </>
  );
};

/** Links to the changed entry. If the entry no longer exists, its label comes from the values in the change. */
const ChangedEntry = ({ change, targets }: { readonly change: RecordedChangeJson; readonly targets: NamedEntries }) => {
  const { schema } = useData();
  const { uuid, kind, action, before, after } = change;
  const whole = action === "changed" ? undefined : { ...before, ...after };
  return (
    <>
      <EntryLink uuid={uuid}>
        {labelOf({ uuid, attributes: whole ?? targets.get(uuid)?.attributes ?? {} }, schema)}
      </EntryLink>{" "}
      {kind !== undefined && <bdi class="entry-kind">{kind}</bdi>}
    </>
  );
};
