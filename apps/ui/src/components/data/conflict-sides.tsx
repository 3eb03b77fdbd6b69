import type { ConflictJson, ConflictSideJson, JsonObject } from "@concordat/http-api/json";
import type { ComponentChildren } from "preact";
import { KIND, shortened } from "../../model/data/columns.js";
import { type Decision, type Entries, nameIn, sidesOf, sideTexts } from "../../model/data/decision.js";
import { changesBetween } from "../../model/data/value-changes.js";
import { formatCount } from "../../model/quantity.js";
import { type Column, Table } from "../table.js";
import { ChangeList, useValueTexts } from "./change-list.js";
import { DiffedText } from "./diffed-text.js";
import { EntryLink } from "./entry-link.js";
import { WrittenBy } from "./written-by.js";

export interface ConflictSidesProps {
  readonly decision: Decision;
  readonly entries: Entries;
}

const ROWS_SHOWN = 10;

/** Shows the competing versions in a conflict. The layout depends on the conflict type. */
export const ConflictSides = ({ decision, entries }: ConflictSidesProps) => {
  const { conflicts } = decision;
  const [first] = conflicts;
  const { kind, winner } = first;
  if (kind === "reference" || kind === "invalid") return null;
  if (kind === "waiting" || (kind === "overwrite" && conflicts.length > 1))
    return <ConflictTable decision={decision} entries={entries} />;
  if (conflicts.length > 1) return null;
  const sides = sidesOf(first);
  const texts = sideTexts(sides, entries);
  const contentOf = (side: ConflictSideJson, at: number): readonly [ComponentChildren, ComponentChildren] => {
    const isWinner = side === winner;
    if (kind === "overwrite") {
      const title = isWinner ? "Current value" : sides.length > 2 ? `Other value ${at}` : "Other value";
      return [
        title,
        <DiffedText
          text={texts[at] ?? ""}
          other={typeof side.value === "number" ? undefined : texts[at === 0 ? 1 : 0]}
        />,
      ];
    }
    if (kind === "unique") {
      const link = <EntryLink uuid={side.uuid}>{nameIn(decision, side.uuid, entries)}</EntryLink>;
      return [link, <Values attributes={entries.get(side.uuid)?.attributes ?? {}} />];
    }
    const values = side.attributes ? <Values attributes={side.attributes} /> : <p>The entry is deleted.</p>;
    return [
      isWinner ? "Current state" : kind === "deletion" && side.attributes ? "With the edit" : "Other version",
      values,
    ];
  };
  return (
    <div class="versions">
      {sides.map((side, at) => {
        const [title, content] = contentOf(side, at);
        return (
          <section key={`${side.server} ${side.writtenAt} ${side.uuid}`}>
            <h4>{title}</h4>
            {content}
            <WrittenBy at={side.writtenAt} server={side.server} />
          </section>
        );
      })}
    </div>
  );
};

const VALUES_SHOWN = 12;

const Values = ({ attributes }: { readonly attributes: JsonObject }) => {
  const textOf = useValueTexts(Object.values(attributes));
  return (
    <dl class="members">
      {Object.entries(attributes)
        .filter(([name]) => name !== KIND)
        .slice(0, VALUES_SHOWN)
        .map(([name, value]) => (
          <div key={name}>
            <dt>
              <bdi>{name}</bdi>
            </dt>
            <dd>
              <bdi>{textOf(value)}</bdi>
            </dd>
          </div>
        ))}
    </dl>
  );
};

/** Lists the conflicts in a group, or a site's writes that are waiting for a decision, with one row per conflict. */
const ConflictTable = ({ decision, entries }: ConflictSidesProps) => {
  const { conflicts } = decision;
  const entry: Column<ConflictJson> = {
    label: "Entry",
    cell: ({ uuid }) => <EntryLink uuid={uuid}>{nameIn(decision, uuid, entries)}</EntryLink>,
  };
  const valueAt = (at: number) => (one: ConflictJson) => shortened(sideTexts(sidesOf(one), entries)[at] ?? "", 120);
  const columns: readonly Column<ConflictJson>[] =
    conflicts[0].kind === "waiting"
      ? [entry, { label: "The site's change", type: "wide", cell: (one) => <WaitingChange conflict={one} /> }]
      : [
          entry,
          ...(new Set(conflicts.map(placeOf)).size > 1 ? [{ label: "Attribute", cell: placeOf }] : []),
          { label: "Current value", cell: valueAt(0) },
          { label: "Other value", cell: valueAt(1) },
        ];
  const rest = conflicts.length - ROWS_SHOWN;
  return (
    <>
      <Table label="Affected entries" columns={columns} rows={conflicts.slice(0, ROWS_SHOWN)} keyOf={({ id }) => id} />
      {conflicts.length > 1 && (
        <p class="hint">
          {rest > 0 && `The list omits ${formatCount(rest)} more. `}
          The buttons apply to all of these entries. To resolve one entry separately, open it.
        </p>
      )}
    </>
  );
};

const placeOf = ({ attribute, key }: ConflictJson): string => [attribute, key ?? []].flat().join(".");

const WaitingChange = ({ conflict: { winner, losers } }: { readonly conflict: ConflictJson }) => {
  const after = losers[0]?.attributes;
  if (after === undefined) return <>Deletes the entry.</>;
  return (
    <>
      {winner?.attributes === undefined && <p>Creates the entry.</p>}
      <ChangeList changes={changesBetween(winner?.attributes ?? {}, after)} />
    </>
  );
};
