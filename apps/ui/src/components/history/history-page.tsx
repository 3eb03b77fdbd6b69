import { History } from "lucide-preact";
import { addressOf, type HistoryRoute } from "../../model/data/route.js";
import { Callout } from "../callout.js";
import { CommandLine } from "../command-line.js";
import { useData } from "../data/data-context.js";
import { EmptyState } from "../empty-state.js";
import { PageHeader } from "../page-header.js";
import { useShell } from "../shell-context.js";
import { Tabs } from "../tabs.js";
import { DeletedList } from "./deleted-list.js";
import { HistoryFilter } from "./history-filter.js";
import { TransactionList } from "./transaction-list.js";
import { TransactionPage } from "./transaction-page.js";

/** Renders the History section: recent transactions, deleted entries, or one transaction. */
export const HistoryPage = ({ route }: { readonly route: HistoryRoute }) => {
  const { isHistoryOn, areas, command } = useData();
  const { isDeleted = false, transaction, by, site, since } = route;
  const hasRecords = (useShell().overview.status.history?.records ?? 0) > 0;
  if (transaction !== undefined) return <TransactionPage id={transaction} />;
  const isSite = areas?.own !== undefined;
  const turnOn = (
    <CommandLine
      isValue={command.isProgram && !isSite}
      command={command.isProgram && !isSite ? TURN_ON_CODE : `${TURN_ON_COMMAND}${isSite ? "" : command.suffix}`}
    />
  );
  const where = isSite ? "on a full node" : command.isProgram ? "in your application" : "on this machine";
  const advice = `To turn it on for the whole cluster, run this ${where}:`;
  const tab = (label: string, to: boolean) => ({
    label,
    href: addressOf({ view: "history", isDeleted: to, by, site, since }),
    isCurrent: to === isDeleted,
  });
  return (
    <main class="page history-page">
      <PageHeader
        title="History"
        description={
          isSite ? "Who changed what at the sites in this site's areas." : "Who changed what, on every node."
        }
      />
      {isHistoryOn || hasRecords ? (
        <>
          {!isHistoryOn && (
            <Callout tone="warning">
              <p>History is off, so new changes are not recorded and nothing can be reverted. {advice}</p>
              {turnOn}
            </Callout>
          )}
          <Tabs label="History" tabs={[tab("Transactions", false), tab("Deleted entries", true)]} />
          <HistoryFilter route={route} />
          {isDeleted ? <DeletedList route={route} /> : <TransactionList route={route} />}
        </>
      ) : (
        <EmptyState icon={History} title="History is off" action={turnOn}>
          With history on, you can see who changed what, restore deleted entries, and revert a mistake on every node.{" "}
          {advice}
        </EmptyState>
      )}
    </main>
  );
};

const TURN_ON_COMMAND = "concordat history on";
const TURN_ON_CODE = "await replica.setHistory({ enabled: true })";
