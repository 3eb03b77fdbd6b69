import type { RecordedTransactionJson } from "@concordat/http-api/json";
import { addressOf } from "../../model/data/route.js";
import { importIn } from "../../model/data/transaction-text.js";

/** Shows who made a transaction, and links to that actor's other transactions. */
export const ActorLink = ({ by, areas }: Pick<RecordedTransactionJson, "by" | "areas">) => {
  return (
    <>
      <a href={addressOf({ view: "history", by })} title={by}>
        <bdi>{importIn(by) ?? by}</bdi>
      </a>
      {areas && <span class="under">as reported by a site</span>}
    </>
  );
};
