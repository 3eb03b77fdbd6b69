import type { ConflictSideJson, EntryJson } from "@concordat/http-api/json";
import { useState } from "preact/hooks";
import { targetKindOf, useTargets } from "../../daemon/use-related.js";
import { goTo } from "../../daemon/use-route.js";
import { KIND, labelOf } from "../../model/data/columns.js";
import {
  type Choice,
  choicesOf,
  type Decision,
  decisionText,
  sideTexts,
  sideTitle,
} from "../../model/data/decision.js";
import { addressOf } from "../../model/data/route.js";
import { ownValue } from "../../model/data/value.js";
import { formatCount, formatTime, zoneAt } from "../../model/quantity.js";
import { shortName } from "../../model/server-names.js";
import { CommandLine } from "../command-line.js";
import { useData } from "./data-context.js";
import { DiffedText } from "./diffed-text.js";

export interface DecisionCardProps {
  readonly decision: Decision;
  readonly onResolved?: (label: string) => void;
}

const ENTRIES_NAMED = 10;

/**
 * Renders a conflict: the competing values with their differences highlighted, and a button and shortcut key for each
 * resolution.
 */
export const DecisionCard = ({ decision, onResolved }: DecisionCardProps) => {
  const { api, feed, daemon, canWrite, command } = useData();
  const [failure, setFailure] = useState<string | undefined>();
  const { conflicts } = decision;
  const [{ kind, attribute, uuid, winner, losers, target }] = conflicts;
  const uuids = [...new Set(conflicts.map((conflict) => conflict.uuid))];
  const named = uuids.slice(0, ENTRIES_NAMED);
  const targets = useTargets(api, kind === "reference" ? uuids : named, "");
  const choices = canWrite ? choicesOf(decision) : [];
  const isOne = conflicts.length === 1;
  const sides = isOne && kind !== "reference" ? [...(winner ? [winner] : []), ...losers] : [];
  const texts = sideTexts(sides);
  const settle = async ({ body, label }: Choice): Promise<void> => {
    try {
      await daemon.settle(decision.id, body);
      onResolved?.(label);
    } catch (error) {
      setFailure(`Could not resolve the conflict: ${error instanceof Error ? error.message : String(error)}`);
    }
    // Reload even if the request was rejected, because the change feed does not report purges.
    feed.tell(undefined);
  };
  const recreate = async (): Promise<void> => {
    const referrer = targets.get(uuid);
    const kindOfIt = referrer && ownValue(referrer.attributes, KIND);
    const missing = losers[0]?.value;
    const wanted = await targetKindOf(api, typeof kindOfIt === "string" ? kindOfIt : undefined, attribute ?? "");
    goTo({ view: "new", kind: wanted, uuid: String(missing) });
  };
  const onKey = (event: KeyboardEvent): void => {
    const choice = choices[Number(event.key) - 1];
    if (choice === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    // Move focus immediately, so that the next key press applies to the next card.
    ((event.currentTarget as Element).nextElementSibling as HTMLElement | null)?.focus();
    void settle(choice);
  };
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the card's shortcut keys work only while it has focus
    <article class="card" tabIndex={0} aria-label={`${kind} conflict on ${attribute ?? uuid}`} onKeyDown={onKey}>
      <h3>
        <span class="kind">{kind}</span> {attribute ?? "entry"} of{" "}
        {named.map((one, index) => (
          <span key={one}>
            {index > 0 && ", "}
            <a href={addressOf({ view: "entry", uuid: one })}>
              <bdi>{nameOf(targets.get(one), one)}</bdi>
            </a>
          </span>
        ))}
        {uuids.length > named.length && ` and ${formatCount(uuids.length - named.length)} more`}
      </h3>
      <p>{decisionText(decision, targets)}</p>
      {sides.length > 0 && (
        <div class="sides">
          {sides.map((side, index) => (
            <Side
              key={`${side.server} ${side.writtenAt} ${side.uuid}`}
              title={sideTitle(conflicts[0], side === winner ? undefined : losers.indexOf(side))}
              side={side}
              text={texts[index] ?? ""}
              other={texts[index === 0 ? 1 : 0]}
            />
          ))}
        </div>
      )}
      {choices.length > 0 ? (
        <>
          <ul class="choices" aria-label="Resolve the conflict on all nodes">
            {choices.map((choice, index) => (
              <li key={choice.label}>
                <button type="button" aria-keyshortcuts={`${index + 1}`} onClick={() => void settle(choice)}>
                  <kbd>{index + 1}</kbd> {choice.label}
                </button>
                <span class="under">{choice.meaning}</span>
              </li>
            ))}
            {kind === "reference" && (target === undefined || failure !== undefined) && (
              <li>
                <button type="button" onClick={() => void recreate()}>
                  Recreate the entry
                </button>
                <span class="under">starts with an empty entry, and existing references point to it again</span>
              </li>
            )}
          </ul>
          <details class="commands">
            <summary>{command.isProgram ? "Equivalent code" : "Equivalent command"}</summary>
            {choices.map((choice) => (
              <CommandLine
                key={choice.label}
                command={command.isProgram ? programLine(decision.id, choice) : choice.twin(command.suffix)}
              />
            ))}
          </details>
        </>
      ) : (
        canWrite && <p class="hint">The next write to the {isOne ? "entry" : "entries"} will resolve this conflict.</p>
      )}
      <p role="alert" class="problem">
        {failure}
      </p>
    </article>
  );
};

const nameOf = (entry: EntryJson | undefined, uuid: string): string => (entry ? labelOf(entry) : uuid.slice(0, 8));

const programLine = (id: string, { body }: Choice): string =>
  `await replica.resolveConflict(${JSON.stringify(id)}, ${JSON.stringify(body)})`;

interface SideProps {
  readonly title: string;
  readonly side: ConflictSideJson;
  readonly text: string;
  readonly other: string | undefined;
}

const Side = ({ title, side, text, other }: SideProps) => {
  const { names } = useData();
  return (
    <section class="side">
      <h4>{title}</h4>
      <DiffedText text={text} other={other} />
      <p class="under">
        written {formatTime(side.writtenAt)} {zoneAt(side.writtenAt)} on{" "}
        <abbr title={side.server}>{names.get(side.server) ?? shortName(side.server)}</abbr>
      </p>
    </section>
  );
};
