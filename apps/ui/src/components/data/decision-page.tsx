import { useEffect, useRef, useState } from "preact/hooks";
import { useKeptOrder } from "../../daemon/use-kept-order.js";
import type { Decision } from "../../model/data/decision.js";
import { useData } from "./data-context.js";
import { DecisionCard } from "./decision-card.js";
import { PageTitle } from "./page-title.js";

/** Lists all unresolved conflicts. After a conflict is resolved, focus moves to the next one. */
export const DecisionPage = () => {
  const { decisions } = useData();
  const [told, setTold] = useState("");
  const list = useRef<HTMLDivElement>(null);
  const settled = useRef<number | undefined>(undefined);
  // Hide resolved conflicts immediately, so that the next key press applies to the next card.
  const [gone, setGone] = useState<ReadonlySet<string>>(new Set());
  // Forget IDs that have left the list, because a conflict can reappear, for example if an entry is deleted again.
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
  const onResolved = ({ id, conflicts: [{ kind, attribute, uuid }] }: Decision, index: number, label: string): void => {
    setGone((before) => new Set([...before, id]));
    setTold(`Resolved the ${kind} conflict on ${attribute ?? "entry"} ${uuid.slice(0, 8)}: ${label.toLowerCase()}.`);
    settled.current = index;
  };
  return (
    <section aria-labelledby="decisions-title">
      <PageTitle id="decisions-title" tab="Conflicts" part={shown.length === 0}>
        Conflicts
      </PageTitle>
      <p role="status" class="told">
        {told}
      </p>
      {shown.length === 0 && <p class="empty">There are no conflicts.</p>}
      <h2 class="unseen">Unresolved conflicts</h2>
      <div ref={list}>
        {shown.map((decision, index) => (
          <DecisionCard
            key={decision.id}
            decision={decision}
            onResolved={(label) => onResolved(decision, index, label)}
          />
        ))}
      </div>
      {decisions.hasMore && <p>More conflicts will appear here when you have resolved these.</p>}
    </section>
  );
};
