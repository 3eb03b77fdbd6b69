import type { UploadedValue, UploadFormat, UploadOutcome, UploadReport } from "@concordat/import";
import { useEffect, useId, useRef } from "preact/hooks";
import type { Upload } from "../../daemon/import-api.js";
import { useKinds } from "../../daemon/use-kinds.js";
import { useTargets } from "../../daemon/use-related.js";
import { parentAttribute } from "../../model/data/areas.js";
import { labelOf, rulesOf, shortened } from "../../model/data/columns.js";
import { adviceIn, type ImportOffer, OPTION_LABELS, withoutFlags } from "../../model/data/import-advice.js";
import {
  choiceOf,
  type ImportChoices,
  importAction,
  importCommand,
  outcomeNotes,
  withChoice,
  withRemedy,
} from "../../model/data/import-choices.js";
import { formatCount } from "../../model/quantity.js";
import { Button } from "../button.js";
import { Callout } from "../callout.js";
import { CommandLine } from "../command-line.js";
import { AreaReach } from "../data/area-control.js";
import { ChangeList } from "../data/change-list.js";
import { useData, useSchemaFor } from "../data/data-context.js";
import { EntryLink } from "../data/entry-link.js";
import { Figures } from "../data/figures.js";
import { type Column, Table } from "../table.js";
import { ImportRemedies, Offers } from "./import-remedies.js";
import { OpenColumns } from "./open-columns.js";

export interface ImportPlanProps {
  readonly upload: Upload;
  readonly choices: ImportChoices;
  readonly report: UploadReport | undefined;
  /** Whether the options have changed since the report was generated. */
  readonly isStale: boolean;
  readonly isRunning: boolean;
  readonly onChoices: (choices: ImportChoices) => void;
  readonly onConfirm: (choices: ImportChoices) => void;
}

/** Renders what an import would do, and the button that confirms it. */
export const ImportPlan = ({ upload, choices, report, isStale, isRunning, onChoices, onConfirm }: ImportPlanProps) => {
  const { api, feed, schema, command } = useData();
  const stored = useKinds(api, feed);
  const id = useId();
  const heading = useRef<HTMLHeadingElement>(null);
  // A remedy's button is removed once the error is fixed, so move focus to the heading.
  useEffect(() => {
    if (document.activeElement === document.body) heading.current?.focus();
  }, [report, isStale]);
  const { format, openColumns = [], lacksKind, outcome } = report ?? {};
  const kinds = new Set([...Object.keys(schema.kinds ?? {}), ...(stored?.kinds.map(({ kind }) => kind) ?? [])]);
  // If the database uses kinds, a row without a kind would neither match an existing entry nor be listed with any kind.
  const mayNeedKind = lacksKind === true && choiceOf(choices, "no-kind") === undefined;
  const needsKind = mayNeedKind && kinds.size > 0;
  // The kind is asked for first, because its unique attributes can answer the other questions.
  const rejection = needsKind ? undefined : report?.rejection;
  const plan = needsKind || (mayNeedKind && !stored?.isWhole) ? undefined : outcome;
  const action = plan && importAction(plan);
  const advice = adviceIn(rejection?.remedy);
  const kindOffers: readonly ImportOffer[] = [
    ...[...kinds].map<ImportOffer>((kind) => ({ label: kind, choices: [["kind", kind]] })),
    { label: OPTION_LABELS["no-kind"], choices: [["no-kind", "true"]] },
  ];
  const isBusy = isStale || isRunning;
  return (
    <section class="import-plan" aria-labelledby={id}>
      <h2 id={id} ref={heading} tabIndex={-1}>
        Plan {isBusy && <span class="hint">{isRunning ? "Importing…" : "Checking the file…"}</span>}
      </h2>
      <div role="status" aria-busy={isStale}>
        {rejection && (
          <Callout tone={advice.offers.length + advice.open.length > 0 ? "warning" : "trouble"}>
            {withoutFlags(rejection.message.replace(" Nothing was imported.", ""))}
          </Callout>
        )}
        {needsKind && (
          <Callout tone="warning">
            Which kind of entry are these rows? Choose a kind, or type a new name under “Kind”.
          </Callout>
        )}
        {plan && <Summary outcome={plan} format={format} choices={choices} />}
      </div>
      {needsKind && <Offers offers={kindOffers} onChoose={(more) => onChoices(withRemedy(choices, more))} />}
      {!needsKind && <OpenColumns columns={openColumns} choices={choices} onChoices={onChoices} />}
      {rejection && !isStale && <ImportRemedies {...{ advice, format, choices, onChoices }} bytes={upload.bytes} />}
      {plan && <Values title="Values that are replaced" values={plan.edits} isKept={false} />}
      {plan && <Values title="Values that are kept" values={plan.kept} isKept />}
      {format && <Format format={format} isOpen={rejection !== undefined || outcome?.edits.length === 0} />}
      {action !== undefined && (
        <div class="import-confirm">
          <Button variant="primary" aria-disabled={isBusy} onClick={() => isBusy || onConfirm(choices)}>
            {action}
          </Button>
          {!command.isProgram && (
            <CommandLine
              command={importCommand(
                upload.name,
                withChoice(choices, "previous", upload.previous?.name ?? ""),
                command.suffix,
              )}
            />
          )}
        </div>
      )}
    </section>
  );
};

interface SummaryProps {
  readonly outcome: UploadOutcome;
  readonly format: UploadFormat | undefined;
  readonly choices: ImportChoices;
}

const Summary = ({ outcome, format, choices }: SummaryProps) => {
  const { areas } = useData();
  const schema = useSchemaFor(choiceOf(choices, "kind"));
  const { created, updated, unchanged, skipped } = outcome;
  const area = areas && (choiceOf(choices, "area") ?? rulesOf(schema, areas.attribute)?.initial);
  const rowsHaveAreas =
    format?.type !== "CSV" ||
    parentAttribute(schema) !== undefined ||
    format.columns.some(({ name }) => name === areas?.attribute || name === "kind");
  const knowsArea = choiceOf(choices, "area") !== undefined || !rowsHaveAreas;
  return (
    <>
      <Figures
        counts={{ New: created, Updated: updated, Unchanged: unchanged, Skipped: skipped.changed + skipped.deleted }}
      />
      {[...outcomeNotes(outcome, choices), ...(format?.notes ?? [])].map((note) => (
        <p key={note} class="soft">
          {withoutFlags(note)}
        </p>
      ))}
      {areas && areas.own === undefined && created > 0 && knowsArea && (
        <AreaReach areas={areas} area={area} about="New entries" />
      )}
    </>
  );
};

interface ValuesProps {
  readonly title: string;
  readonly values: readonly UploadedValue[];
  readonly isKept: boolean;
}

const Values = ({ title, values, isKept }: ValuesProps) => {
  const { api, schema } = useData();
  const uuids = values.map(({ uuid }) => uuid);
  const targets = useTargets(api, uuids, "");
  if (values.length === 0) return null;
  const columns: readonly Column<UploadedValue>[] = [
    {
      label: "Entry",
      cell: ({ uuid }) => (
        <EntryLink uuid={uuid}>{labelOf(targets.get(uuid) ?? { uuid, attributes: {} }, schema)}</EntryLink>
      ),
    },
    {
      label: isKept ? "Change that is skipped" : "Change",
      cell: ({ name, here, file }) => (
        <ChangeList changes={[{ name, before: here ?? undefined, after: file ?? undefined }]} />
      ),
    },
    { label: "Line", type: "number", cell: ({ line }) => formatCount(line) },
  ];
  return (
    <>
      <h3>
        {title} {values.length >= EXAMPLES_MAX && <span class="hint">the first {values.length}</span>}
      </h3>
      <Table label={title} columns={columns} rows={values} keyOf={({ line, name }) => `${line} ${name}`} />
    </>
  );
};

/** The server lists at most this many values. */
const EXAMPLES_MAX = 10;

const COLUMNS: readonly Column<UploadFormat["columns"][number]>[] = [
  { label: "Column", cell: ({ name }) => <bdi>{name}</bdi> },
  { label: "Read as", cell: ({ type }) => type },
  { label: "Example", cell: ({ sample }) => <bdi>{shortened(sample, 60)}</bdi> },
];

const Format = ({ format, isOpen }: { readonly format: UploadFormat; readonly isOpen: boolean }) => {
  const { type, encoding, columns } = format;
  const words = `Read as ${type} in ${encoding.toUpperCase()}`;
  if (columns.length === 0) return <p class="hint">{words}.</p>;
  return (
    <details class="equivalents" open={isOpen}>
      <summary>
        {words}, with {columns.length === 1 ? "1 column" : `${columns.length} columns`}
      </summary>
      <Table label="Columns of the file" columns={COLUMNS} rows={columns} keyOf={({ name }) => name} />
    </details>
  );
};
