import type { DeletedEntryJson } from "@concordat/http-api/json";
import { ArchiveRestore, Trash2 } from "lucide-preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { failureText } from "../../daemon/daemon-problem.js";
import { useReading } from "../../daemon/use-reading.js";
import { mayWrite } from "../../model/data/areas.js";
import { labelOf } from "../../model/data/columns.js";
import { addressOf, type HistoryRoute } from "../../model/data/route.js";
import { Button } from "../button.js";
import { useData } from "../data/data-context.js";
import { EntryLink } from "../data/entry-link.js";
import { useHeadingFocus } from "../data/use-heading-focus.js";
import { WrittenBy } from "../data/written-by.js";
import { EmptyState } from "../empty-state.js";
import { type Column, Table } from "../table.js";
import { ActorLink } from "./actor-link.js";
import { HistoryPages, NotLoaded } from "./history-pages.js";
import { SimilarActors } from "./similar-actors.js";

const PAGE_ENTRIES = 50;

/** Lists the deleted entries, with the latest deletion first. */
export const DeletedList = ({ route }: { readonly route: HistoryRoute }) => {
  const { api, feed, acts, writer, schema, canWrite, areas } = useData();
  const { by, site, since, cursor } = route;
  const query = { by, site, since, cursor, limit: PAGE_ENTRIES };
  const reading = useReading(feed, JSON.stringify(query), (signal) => api.deleted(query, signal));
  const [failure, setFailure] = useState<{ readonly uuid: string; readonly text: string } | undefined>();
  useHeadingFocus(reading.value);
  if (reading.value === undefined) return <NotLoaded {...reading} />;
  const { entries, next } = reading.value;
  const restore = async (entry: DeletedEntryJson): Promise<void> => {
    setFailure(undefined);
    const verdict = `Could not restore ${labelOf(entry, schema)}.`;
    await acts
      .perform(() => writer.restore(entry))
      .catch((error: Error) => setFailure({ uuid: entry.uuid, text: failureText(verdict, error) }));
  };
  const columns: readonly Column<DeletedEntryJson>[] = [
    {
      label: "Entry",
      cell: (entry) => (
        <>
          <EntryLink uuid={entry.uuid}>{labelOf(entry, schema)}</EntryLink> <bdi class="entry-kind">{entry.kind}</bdi>
          {failure?.uuid === entry.uuid && <Failure text={failure.text} />}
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
        mayWrite(areas, entry.attributes) && (
          <Button isSmall icon={ArchiveRestore} onClick={() => void restore(entry)}>
            Restore<span class="unseen"> {labelOf(entry, schema)}</span>
          </Button>
        ),
    },
  ];
  return (
    <>
      {failure && !entries.some(({ uuid }) => uuid === failure.uuid) && <Failure text={failure.text} />}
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

/** Renders an error, and scrolls it into view. It stands in its entry's row, unless the entry has left the list. */
const Failure = ({ text }: { readonly text: string }) => {
  const element = useRef<HTMLParagraphElement>(null);
  useEffect(() => void element.current?.scrollIntoView({ block: "nearest" }), []);
  return (
    <p ref={element} role="alert" class="problem row-problem">
      {text}
    </p>
  );
};
