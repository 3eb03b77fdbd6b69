import { useReading } from "../../daemon/use-reading.js";
import { addressOf } from "../../model/data/route.js";
import { entriesIn, revertTarget, summaryText } from "../../model/data/transaction-text.js";
import { formatTime, zoneAt } from "../../model/quantity.js";
import { useData } from "../data/data-context.js";
import { NodeName } from "../data/written-by.js";
import { Fact, Facts } from "../facts.js";
import { PageHeader } from "../page-header.js";
import { ActorLink } from "./actor-link.js";
import { ChangeTable } from "./change-table.js";
import { NotLoaded } from "./history-pages.js";
import { RevertButton } from "./revert-button.js";
import { TransactionBadges } from "./transaction-list.js";

const PARENT = { label: "History", href: addressOf({ view: "history" }) };

/** Renders one transaction with the entries that it changed. */
export const TransactionPage = ({ id }: { readonly id: string }) => {
  const { api, feed } = useData();
  const reading = useReading(feed, id, (signal) => api.transaction(id, signal));
  const transaction = reading.value?.transactions[0];
  return (
    <main class="page history-page">
      {transaction ? (
        <>
          <PageHeader title={summaryText(transaction)} parent={PARENT} badges={<TransactionBadges {...transaction} />}>
            <RevertButton label="Revert…" areas={transaction.areas} {...revertTarget(transaction)} />
          </PageHeader>
          <Facts>
            <Fact name="Made by">
              <ActorLink {...transaction} />
            </Fact>
            <Fact name="When">
              {formatTime(transaction.at)} {zoneAt(transaction.at)}
            </Fact>
            <Fact name="Node">
              <NodeName server={transaction.server} />
            </Fact>
            <Fact name="Transaction">
              <code>{transaction.shortId}</code>
            </Fact>
          </Facts>
          <ChangeTable changes={transaction.entries} total={entriesIn(transaction)} isPlan={false} />
        </>
      ) : (
        <>
          <PageHeader title="Transaction" parent={PARENT} />
          <NotLoaded {...reading} />
        </>
      )}
    </main>
  );
};
