import { CircleCheck } from "lucide-preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { useKeptOrder } from "../../daemon/use-kept-order.js";
import type { Decision } from "../../model/data/decision.js";
import { EmptyState } from "../empty-state.js";
import { PageHeader } from "../page-header.js";
import { useData } from "./data-context.js";
import { DecisionCard } from "./decision-card.js";
import { useHeadingFocus } from "./use-heading-focus.js";

/** Lists all unresolved conflicts. After a conflict is resolved, focus moves to the next one. */
export const DecisionPage = () => {
  const { decisions, isHistoryOn } = useData();
  const [told, setTold] = useState("");
  const list = useRef<HTMLDivElement>(null);
  const settled = useRef<number | undefined>(undefined);
  // Hide resolved conflicts immediately, so that the next key press applies to the next card.
  const [gone, setGone] = useState<ReadonlySet<string>>(new Set());
  // Forget the IDs of conflicts that are no longer listed, because a conflict can reappear, for example if an entry is
  // deleted again.
  useEffect(
    () => setGone((before) => new Set(decisions.all.map(({ id }) => id).filter((id) => before.has(id)))),
    [decisions.all],
  );
  const shown = useKeptOrder(decisions.all, ({ id }) => id).filter(({ id }) => !gone.has(id));
  const ids = shown.map(({ id }) => id).join(" ");
  useEffect(() => {
    const cards = list.current?.querySelectorAll("article") ?? [];
    if (settled.current !== undefined && document.activeElement === document.body)
      (cards[settled.current] ?? cards[settled.current - 1])?.focus();
    settled.current = undefined;
  }, [ids]);
  useHeadingFocus(shown.length === 0);
  const onResolved = ({ id }: Decision, index: number, label: string): void => {
    setGone((before) => new Set([...before, id]));
    // If history is on, the undo bar already reports the resolution, so no message is needed here.
    setTold(isHistoryOn ? "" : `Resolved a conflict: ${label}.`);
    settled.current = index;
  };
  return (
    <main class="page conflicts-page">
      <PageHeader
        title="Conflicts"
        description="Writes that could not be merged automatically. Your choice applies on every node."
      />
      <p role="status" class="resolved">
        {told}
      </p>
      {shown.length === 0 && decisions.isLoaded && (
        <EmptyState icon={CircleCheck} title="There are no conflicts">
          If two nodes change the same value at the same time, both versions appear here so that you can choose.
        </EmptyState>
      )}
      <h2 class="unseen">Unresolved conflicts</h2>
      <div ref={list} class="conflict-list">
        {shown.map((decision, index) => (
          <DecisionCard
            key={decision.id}
            decision={decision}
            onResolved={(label) => onResolved(decision, index, label)}
          />
        ))}
      </div>
      {decisions.hasMore && <p>More conflicts will appear here when you have resolved these.</p>}
    </main>
  );
};
