import { useRef } from "preact/hooks";
import { labelOf, type NodeRow, nodeRows } from "../../model/node-rows.js";
import { useShell } from "../shell-context.js";

/**
 * Returns a function that refetches a member just before a dialog runs its action. Requests address members by name, so
 * the function throws if the name now belongs to a different member than when the dialog opened, or to no member.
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
