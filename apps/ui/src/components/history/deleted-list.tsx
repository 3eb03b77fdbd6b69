import type { DeletedEntryJson } from "@concordat/http-api/json";
import { ArchiveRestore, Trash2 } from "lucide-preact";
import { useState } from "preact/hooks";
import { useReading } from "../../daemon/use-reading.js";
import { mayWrite } from "../../model/data/areas.js";
import { labelOf, schemaFor } from "../../model/data/columns.js";
import { type DoneAct, recordedAct } from "../../model/data/done-acts.js";
import { addressOf, type HistoryRoute } from "../../model/data/route.js";
import { entriesIn, revertTarget } from "../../model/data/transaction-text.js";
import { Button } from "../button.js";
import { useData } from "../data/data-context.js";
import { EntryLink } from "../data/entry-link.js";
import { useHeadingFocus } from "../data/use-heading-focus.js";
import { WrittenBy } from "../data/written-by.js";
import { EmptyState } from "../empty-state.js";
import { type Column, Table } from "../table.js";
import { ActorLink } from "./actor-link.js";
import { HistoryPages, NotLoaded } from "./history-pages.js";
import { RevertButton } from "./revert-button.js";
import { SimilarActors } from "./similar-actors.js";

const PAGE_ENTRIES = 50;
const CHECKED_ENTRIES = 200;

/** Lists the deleted entries, with the latest deletion first. */
export const DeletedList = ({ route }: { readonly route: HistoryRoute }) => {
  const { api, feed, acts, writer, schema, canWrite, isHistoryOn, areas } = useData();
  const { by, site, since, cursor } = route;
  const query = { by, site, since, cursor, limit: PAGE_ENTRIES };
  const reading = useReading(feed, JSON.stringify(query), (signal) => api.deleted(query, signal));
  const [failure, setFailure] = useState<string | undefined>();
  useHeadingFocus(reading.value);
  if (reading.value === undefined) return <NotLoaded {...reading} />;
  const { entries, next } = reading.value;
  /**
   * Restores a deleted entry. If the deleting transaction changed no other entry, the transaction is reverted, which
   * recovers all of the entry's values. Otherwise the entry is recreated from the listed values.
   */
  const bringBack = async (entry: DeletedEntryJson): Promise<DoneAct | undefined> => {
    const { id } = entry.deletion;
    // If the entry has been deleted again since the list was loaded, the new deletion is among the most recent
    // deletions.
    const newest = (await api.deleted({ limit: CHECKED_ENTRIES })).entries.find(({ uuid }) => uuid === entry.uuid);
    if (newest && newest.deletion.id !== id)
      throw new Error("Someone else has just restored the entry and deleted it again.");
    const [deletion] = isHistoryOn ? (await api.transaction(id)).transactions : [];
    if (deletion === undefined || deletion.revert || entriesIn(deletion) > 1)
      return writer.create(entry.attributes, entry.uuid, "Restored");
    const { revert, returned, skippedEntries } = await api.revert({ transactions: [id] }, { isPlan: false });
    if (returned === 0) throw new Error(skippedEntries[0]?.message ?? "The entry may have been restored already.");
    return recordedAct(`Restored ${labelOf(entry, schema)}`, revert?.id);
  };
  /**
   * The list omits the attributes that the history does not record, so recreating an entry from the listed values would
   * lose those attributes.
   */
  const mayLackValues = ({ kind }: DeletedEntryJson): boolean =>
    Object.values(schemaFor(schema, kind).attributes).some(({ history }) => history === false);
  const restore = async (entry: DeletedEntryJson): Promise<void> => {
    setFailure(undefined);
    await acts
      .perform(() => bringBack(entry))
      .catch((error: Error) => setFailure(`Could not restore ${labelOf(entry, schema)}. ${error.message}`));
  };
  const columns: readonly Column<DeletedEntryJson>[] = [
    {
      label: "Entry",
      cell: (entry) => (
        <>
          <EntryLink uuid={entry.uuid}>{labelOf(entry, schema)}</EntryLink> <bdi class="entry-kind">{entry.kind}</bdi>
        </>
      ),
    },
    { label: "Deleted by", cell: ({ deletion }) => <ActorLink by={deletion.by} /> },
    { label: "When", cell: ({ deletion }) => <WrittenBy at={deletion.at} server={deletion.server} isStacked /> },
    {
      label: "Transaction",
      cell: ({ deletion }) => (
        <a href={addressOf({ view: "history", transaction: deletion.id })}>
          <code>{deletion.shortId}</code>
        </a>
      ),
    },
    {
      label: "Actions",
      type: "actions",
      cell: (entry) =>
        canWrite &&
        mayWrite(areas, entry.attributes) &&
        (mayLackValues(entry) ? (
          <RevertButton label="Revert…" isSmall {...revertTarget(entry.deletion)} />
        ) : (
          <Button isSmall icon={ArchiveRestore} onClick={() => void restore(entry)}>
            Restore<span class="unseen"> {labelOf(entry, schema)}</span>
          </Button>
        )),
    },
  ];
  return (
    <>
      <p role="alert" class="problem">
        {failure}
      </p>
      {entries.length > 0 ? (
        <div class="transactions">
          <Table label="Deleted entries" columns={columns} rows={entries} keyOf={({ uuid }) => uuid} />
        </div>
      ) : (
        <EmptyState
          icon={Trash2}
          title={(by ?? site ?? since) === undefined ? "No deleted entries" : "No matching deletions"}
        >
          A deleted entry stays here until its deletion is purged, so that you can restore it.
          {by !== undefined && <SimilarActors route={route} by={by} />}
        </EmptyState>
      )}
      <HistoryPages route={route} next={next} />
    </>
  );
};
