import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { countReferrers } from "../../daemon/use-related.js";
import { findCascadedKinds } from "../../model/data/cascades.js";
import { kindIn } from "../../model/data/columns.js";
import { listed } from "../../model/data/decision.js";
import type { ChangedEntry } from "../../model/data/entry-change.js";
import { formatCount } from "../../model/quantity.js";
import { ActionDialog, type ActionDialogProps, type ActionOutcome } from "../action-dialog.js";
import { Callout } from "../callout.js";
import { useData } from "./data-context.js";

export interface DeleteDialogProps extends Pick<ActionDialogProps, "title" | "command" | "action" | "onClose"> {
  readonly entries: readonly ChangedEntry[];
  /** Deletes the entries. */
  readonly run: () => Promise<void>;
  readonly children?: ComponentChildren;
}

/**
 * Asks for confirmation before deleting entries, and shows how many other entries refer to them. If that number has
 * grown by the time the user confirms, the dialog asks again.
 */
export const DeleteDialog = ({ entries, run, children, ...dialog }: DeleteDialogProps) => {
  const { api, schema, isHistoryOn } = useData();
  const uuids = entries.map(({ uuid }) => uuid);
  const cascaded = findCascadedKinds(
    schema,
    entries.map(({ attributes }) => kindIn(attributes)),
  );
  const kinds = cascaded.includes(undefined)
    ? "any kind"
    : `the ${cascaded.length === 1 ? "kind" : "kinds"} ${listed(cascaded.map((kind) => `“${kind}”`))}`;
  const [count, setCount] = useState<number | undefined>();
  useEffect(() => {
    const stopped = new AbortController();
    void countReferrers(api, schema, uuids, stopped.signal).then(setCount, () => undefined);
    return () => stopped.abort();
  }, []);
  const what = uuids.length === 1 ? "it" : "them";
  const remove = async (): Promise<ActionOutcome> => {
    if (count !== undefined) {
      const now = await countReferrers(api, schema, uuids);
      setCount(now);
      if (now > count)
        throw new Error(
          `Nothing was deleted, because more entries refer to ${what} now. Confirm again to delete ${what}.`,
        );
    }
    await run();
    return "close";
  };
  return (
    <ActionDialog {...dialog} isDangerous run={remove}>
      <p role="status">
        {count === undefined
          ? `Counting references to ${what}…`
          : count === 0
            ? `No other entry refers to ${what}.`
            : `${formatCount(count)} ${count === 1 ? "other entry refers" : "other entries refer"} to ${what}.`}
      </p>
      {cascaded.length > 0 && count !== 0 && (
        <Callout tone="warning">
          The entries of {kinds} that belong to {what} are deleted too.
        </Callout>
      )}
      <p>
        This deletes {what} on every node.{" "}
        {isHistoryOn
          ? `You can undo the deletion, or restore ${what} later from the history.`
          : "You can undo the deletion as long as this page stays open."}
      </p>
      {children}
    </ActionDialog>
  );
};
