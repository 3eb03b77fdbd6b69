import type { RecordedTransactionJson } from "@concordat/http-api/json";
import { History } from "lucide-preact";
import { useReading } from "../../daemon/use-reading.js";
import { useNamedEntries } from "../../daemon/use-related.js";
import { labelOf } from "../../model/data/columns.js";
import { addressOf, type HistoryRoute } from "../../model/data/route.js";
import {
  capitalized,
  entriesIn,
  recordedValues,
  revertTarget,
  summaryText,
  verbOf,
} from "../../model/data/transaction-text.js";
import { formatCount } from "../../model/quantity.js";
import { Badge } from "../badge.js";
import { ChangeList } from "../data/change-list.js";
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

const PAGE_TRANSACTIONS = 50;

/** A transaction with more entries than this is summarized. */
const ENTRIES_NAMED_MAX = 3;

/** Lists the transactions that match the route, newest first. */
export const TransactionList = ({ route }: { readonly route: HistoryRoute }) => {
  const { api, feed } = useData();
  const { entry, by, site, since, cursor } = route;
  const query = { entry, by, site, since, cursor, limit: PAGE_TRANSACTIONS };
  const reading = useReading(feed, JSON.stringify(query), (signal) => api.history(query, signal));
  useHeadingFocus(reading.value === undefined);
  if (reading.value === undefined) return <NotLoaded {...reading} />;
  const { transactions, next } = reading.value;
  const isFiltered = (entry ?? by ?? site ?? since ?? cursor) !== undefined;
  return (
    <>
      {transactions.length > 0 ? (
        <TransactionTable transactions={transactions} isOfEntry={entry !== undefined} />
      ) : isFiltered ? (
        <EmptyState icon={History} title="No matching transactions">
          “Made by” matches whole words from the start of the name. History has the same retention period as deletions.
          {by !== undefined && <SimilarActors route={route} by={by} />}
        </EmptyState>
      ) : (
        <EmptyState icon={History} title="No changes yet">
          Every write appears here, with who made it and the values that it replaced.
        </EmptyState>
      )}
      <HistoryPages route={route} next={next} />
    </>
  );
};

export interface TransactionTableProps {
  readonly transactions: readonly RecordedTransactionJson[];
  /** Whether the list is the history of a single entry. Each transaction then shows only its change to that entry. */
  readonly isOfEntry: boolean;
}

export const TransactionTable = ({ transactions, isOfEntry }: TransactionTableProps) => {
  const { api, schema } = useData();
  const changes = transactions.flatMap(({ entries }) => entries);
  const uuids = changes.map(({ uuid }) => uuid);
  const targets = useNamedEntries(api, uuids, transactions[0]?.id ?? "");
  const nameOf = (uuid: string): string => {
    // A deleted entry's label comes from the values that were recorded when it was deleted or created.
    const whole = changes.find((change) => change.uuid === uuid && change.action !== "changed");
    return labelOf(targets.get(uuid) ?? { uuid, attributes: { ...whole?.before, ...whole?.after } }, schema);
  };
  const columns: readonly Column<RecordedTransactionJson>[] = [
    { label: "Change", cell: (one) => <Change transaction={one} isOfEntry={isOfEntry} nameOf={nameOf} /> },
    { label: "Made by", cell: (one) => <ActorLink {...one} /> },
    { label: "When", cell: ({ at, server }) => <WrittenBy at={at} server={server} isStacked /> },
    {
      label: "Transaction",
      cell: ({ id, shortId }) => (
        <a href={addressOf({ view: "history", transaction: id })}>
          <code>{shortId}</code>
        </a>
      ),
    },
    {
      label: "Actions",
      type: "actions",
      cell: (one) => <RevertButton label="Revert…" isSmall areas={one.areas} {...revertTarget(one)} />,
    },
  ];
  return (
    <div class="transactions">
      <Table label="Transactions" columns={columns} rows={transactions} keyOf={({ id }) => id} />
    </div>
  );
};

interface ChangeProps extends Pick<TransactionTableProps, "isOfEntry"> {
  readonly transaction: RecordedTransactionJson;
  readonly nameOf: (uuid: string) => string;
}

const Change = ({ transaction, isOfEntry, nameOf }: ChangeProps) => {
  const { entries, id, revert } = transaction;
  const count = entriesIn(transaction);
  const shown = entries.slice(0, isOfEntry ? 1 : ENTRIES_NAMED_MAX);
  if (shown.length === 0 || (!isOfEntry && shown.length < count))
    return (
      <>
        <a href={addressOf({ view: "history", transaction: id })}>{summaryText(transaction)}</a>{" "}
        <TransactionBadges {...transaction} />
      </>
    );
  return (
    <>
      {shown.map((change, index) => (
        <div key={change.uuid}>
          {capitalized(verbOf(change, revert))}{" "}
          {!isOfEntry && (
            <>
              <bdi>{change.kind}</bdi> <EntryLink uuid={change.uuid}>{nameOf(change.uuid)}</EntryLink>
            </>
          )}
          {isOfEntry && count > 1 && <span class="soft">together with {formatCount(count - 1)} more</span>}{" "}
          {index === 0 && <TransactionBadges {...transaction} />}
          {(isOfEntry || change.action === "changed") && <ChangeList changes={recordedValues(change)} />}
        </div>
      ))}
    </>
  );
};

export const TransactionBadges = ({ revert, resolvesConflict, isReverted }: RecordedTransactionJson) => (
  <>
    {revert && <Badge tone="under-way">Revert</Badge>} {resolvesConflict && <Badge>Resolved a conflict</Badge>}{" "}
    {isReverted && <Badge tone="warning">Reverted</Badge>}
  </>
);
