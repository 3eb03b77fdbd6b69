import type { JsonObject } from "@concordat/http-api/json";
import { shortUuid } from "@concordat/http-api/names";
import { useState } from "preact/hooks";
import { failureText } from "../../daemon/daemon-problem.js";
import { resolutionAct } from "../../daemon/undo-act.js";
import { targetKindOf, useTargets } from "../../daemon/use-related.js";
import { goTo } from "../../daemon/use-route.js";
import { mayWrite } from "../../model/data/areas.js";
import { kindIn } from "../../model/data/columns.js";
import { type Choice, choicesOf } from "../../model/data/conflict-choices.js";
import {
  attributesIn,
  conflictTitle,
  type Decision,
  decisionText,
  hasUnseen,
  nameIn,
  sidesOf,
  uuidsOf,
} from "../../model/data/decision.js";
import { formatCount } from "../../model/quantity.js";
import { Badge } from "../badge.js";
import { Button } from "../button.js";
import { CommandLine } from "../command-line.js";
import { ConflictSides } from "./conflict-sides.js";
import { useData } from "./data-context.js";
import { EntryLink } from "./entry-link.js";
import { linkedInCell } from "./value-view.js";

export interface DecisionCardProps {
  readonly decision: Decision;
  readonly onResolved?: (label: string) => void;
}

const ENTRIES_NAMED = 10;

/**
 * Renders a conflict: the affected entries, the competing values, and a button and shortcut key for each resolution.
 */
export const DecisionCard = ({ decision, onResolved }: DecisionCardProps) => {
  const { api, feed, acts, schema, areas, canWrite, command, decisions } = useData();
  const [failure, setFailure] = useState<string | undefined>();
  const { conflicts } = decision;
  const [first] = conflicts;
  const { kind, attribute, key, uuid, losers, target } = first;
  const uuids = uuidsOf(decision);
  const named = uuids.slice(0, ENTRIES_NAMED);
  const needsAll = kind === "reference" || kind === "unique" || areas?.own !== undefined;
  const sides = kind === "reference" ? [] : conflicts.slice(0, ENTRIES_NAMED).flatMap(sidesOf);
  const referred = sides.flatMap(({ value }) => linkedInCell(value));
  const entries = Object.assign(new Map(useTargets(api, [...(needsAll ? uuids : named), ...referred], "")), { schema });
  const isWritable = canWrite && uuids.every((one) => mayWrite(areas, attributesIn(decision, one, entries) ?? {}));
  const choices = (isWritable ? choicesOf(decision, entries, schema) : []).filter(
    ({ body }) => body.action !== "bring-back" || mayWrite(areas, target?.attributes ?? {}),
  );
  /** Returns the values that an action writes to a copy, or to a restored entry. */
  const findSource = (action: string): JsonObject | undefined => {
    if (action === "bring-back") return target?.attributes;
    if (action !== "restore" && !(kind === "deletion" && action === "keep-loser")) return undefined;
    // The copy is meant to differ in the conflicting attribute.
    const { [kind === "deletion" ? "" : (attribute ?? "")]: _, ...rest } = attributesIn(decision, uuid, entries) ?? {};
    return conflicts.length === 1 ? rest : undefined;
  };
  const settle = async ({ body, label }: Choice): Promise<void> => {
    try {
      await acts.perform(async () => {
        const now = await api.conflictsNamed(decision.id, conflicts.length > 1);
        if (hasUnseen(decision, now, decisions.hasMore)) throw new Error(OUTDATED);
        const resolved = await api.resolve(decision.id, body);
        return resolutionAct(api, schema, `Resolved a conflict: ${label}`, resolved, findSource(body.action));
      });
      onResolved?.(label);
    } catch (error) {
      setFailure(failureText("Could not resolve the conflict:", error));
      // Reload the conflicts. This conflict may be out of date, because the change feed does not report purges.
      feed.tell(undefined);
    }
  };
  const recreate = async (): Promise<void> => {
    const wanted = await targetKindOf(api, kindIn(entries.get(uuid)?.attributes ?? {}), attribute ?? "");
    goTo({ view: "new", kind: wanted, uuid: String(losers[0]?.value) });
  };
  const onKey = (event: KeyboardEvent): void => {
    const choice = choices[Number(event.key) - 1];
    if (choice === undefined || event.repeat || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    // Move focus immediately, so that the next key press applies to the next card.
    ((event.currentTarget as Element).nextElementSibling as HTMLElement | null)?.focus();
    void settle(choice);
  };
  const isOfOneAttribute = conflicts.every((one) => one.attribute === attribute && one.key === key);
  return (
    <article
      class="conflict"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: the card's shortcut keys work only while it has focus
      tabIndex={0}
      aria-label={`${kind} conflict on ${attribute ?? shortUuid(uuid)}`}
      onKeyDown={onKey}
    >
      <div class="conflict-heading">
        <h3>
          {attribute !== undefined &&
            isOfOneAttribute &&
            `${key === undefined ? attribute : `${attribute}.${key}`} of `}
          {named.map((one, index) => (
            <span key={one}>
              {index > 0 && ", "}
              <EntryLink uuid={one}>{nameIn(decision, one, entries)}</EntryLink>
            </span>
          ))}
          {uuids.length > named.length && ` and ${formatCount(uuids.length - named.length)} more`}
        </h3>
        <Badge tone="warning">{conflictTitle(first)}</Badge>
      </div>
      <p class="soft">{decisionText(decision, entries)}</p>
      <ConflictSides decision={decision} entries={entries} />
      {choices.length > 0 ? (
        <>
          <ul class="outcomes" aria-label="Resolve the conflict on all nodes">
            {choices.map((choice, index) => (
              <li key={JSON.stringify(choice.body)}>
                <Button aria-keyshortcuts={`${index + 1}`} onClick={() => void settle(choice)}>
                  <span aria-hidden="true">
                    <kbd>{index + 1}</kbd>
                  </span>
                  {choice.label}
                </Button>
                <span class="under">{choice.meaning}</span>
              </li>
            ))}
            {kind === "reference" && (target === undefined || failure !== undefined) && areas?.own === undefined && (
              <li>
                <Button onClick={() => void recreate()}>Recreate the entry</Button>
                <span class="under">Creates an empty entry for the references to point to.</span>
              </li>
            )}
          </ul>
          <details class="equivalents">
            <summary>{command.isProgram ? "Equivalent code" : "Equivalent commands"}</summary>
            {choices.map((choice) => (
              <CommandLine
                key={JSON.stringify(choice.body)}
                isValue={command.isProgram}
                command={command.isProgram ? programLine(decision.id, choice) : choice.twin(command.suffix)}
              />
            ))}
          </details>
        </>
      ) : (
        canWrite && <p class="hint">{isWritable ? (BY_EDITING[kind] ?? BY_EDITING.invalid) : ELSEWHERE}</p>
      )}
      <p role="alert" class="problem">
        {failure}
      </p>
    </article>
  );
};

const BY_EDITING: Readonly<Record<string, string>> = {
  unique: "To resolve this conflict, open one of the entries and give it a different value, or delete it.",
  invalid: "To resolve this conflict, open each entry and correct it.",
};

const OUTDATED = "The conflict has changed since it was displayed. Check the versions, and choose again.";

const ELSEWHERE = "This site has read-only access to the affected data. Resolve the conflict on a full node.";

const programLine = (id: string, { body }: Choice): string =>
  `await replica.resolveConflict(${JSON.stringify(id)}, ${JSON.stringify(body)})`;
