import { useReading } from "../../daemon/use-reading.js";
import { addressOf } from "../../model/data/route.js";
import { useData } from "../data/data-context.js";
import { Panel } from "../panel.js";
import { NotLoaded } from "./history-pages.js";
import { TransactionTable } from "./transaction-list.js";

const CHANGES_SHOWN = 10;

/** Lists the latest transactions that wrote to an entry. The entry may have been deleted. */
export const EntryHistory = ({ uuid }: { readonly uuid: string }) => {
  const { api, feed } = useData();
  const reading = useReading(feed, uuid, (signal) => api.history({ entry: uuid, limit: CHANGES_SHOWN }, signal));
  const { value } = reading;
  return (
    <Panel title="History" actions={value?.next && <a href={addressOf({ view: "history", entry: uuid })}>Show all</a>}>
      {value === undefined ? (
        <NotLoaded {...reading} />
      ) : value.transactions.length === 0 ? (
        <p class="soft">No changes to this entry have been recorded.</p>
      ) : (
        <TransactionTable transactions={value.transactions} isOfEntry />
      )}
    </Panel>
  );
};
