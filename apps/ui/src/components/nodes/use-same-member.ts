import { useRef } from "preact/hooks";
import { labelOf, type NodeRow, nodeRows } from "../../model/node-rows.js";
import { useShell } from "../shell-context.js";

/**
 * Returns a function that fetches a member again just before a dialog runs its action. That function throws if the name
 * no longer belongs to the member for which the dialog was opened, because requests address members by name.
 */
export const useSameMember = (row: NodeRow): (() => Promise<NodeRow>) => {
  const { daemon } = useShell();
  const { name, member } = useRef(row).current;
  return async () => {
    const now = nodeRows(await daemon.overview()).find((one) => one.name === name);
    if (now && now.member?.id === member?.id) return now;
    throw new Error(
      `Nothing was changed, because ${labelOf(name)} has been renamed, removed or replaced since this dialog opened.`,
    );
  };
};
