import { useReferrerCount } from "../../daemon/use-related.js";
import { formatCount } from "../../model/quantity.js";
import { useData } from "./data-context.js";

/** Explains the consequences of a deletion, including how many other entries refer to the selected entries. */
export const DeleteQuestion = ({ uuids }: { readonly uuids: readonly string[] }) => {
  const { api, schema, isHistoryOn } = useData();
  const count = useReferrerCount(api, schema, uuids);
  const what = uuids.length === 1 ? "it" : "them";
  return (
    <>
      <p role="status">
        {count === undefined
          ? `Counting references to ${what}…`
          : count === 0
            ? `No other entry refers to ${what}.`
            : `${formatCount(count)} ${count === 1 ? "other entry refers" : "other entries refer"} to ${what}.`}
      </p>
      <p>
        This deletes {what} on every node.{" "}
        {isHistoryOn
          ? `You can undo the deletion, or restore ${what} later from the history.`
          : "You can undo the deletion as long as this page stays open."}
      </p>
    </>
  );
};
