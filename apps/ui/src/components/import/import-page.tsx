import type { UploadReport } from "@concordat/import";
import { FileUp, Lock } from "lucide-preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { planImport, runImport, UPLOAD_BYTES_MAX, type Upload } from "../../daemon/import-api.js";
import { importAct } from "../../model/data/done-acts.js";
import { adviceIn, withoutFlags } from "../../model/data/import-advice.js";
import { choiceOf, type ImportChoices, isSamePlan, withChoice } from "../../model/data/import-choices.js";
import { addressOf } from "../../model/data/route.js";
import { formatBytes, formatCount, formatEntries } from "../../model/quantity.js";
import { Callout } from "../callout.js";
import { useData } from "../data/data-context.js";
import { EmptyState } from "../empty-state.js";
import { PageHeader } from "../page-header.js";
import { ImportList } from "./import-list.js";
import { ImportOptions } from "./import-options.js";
import { ImportPlan } from "./import-plan.js";

export interface ImportPageProps {
  readonly kind: string | undefined;
  /** The file that the user has last dropped on the page, or on the table that led here. */
  readonly dropped: File | undefined;
}

/** Renders the steps of an import: choosing a file, reviewing its plan, confirming it, and undoing it. */
export const ImportPage = ({ kind, dropped }: ImportPageProps) => {
  const { canWrite, acts } = useData();
  const first = withChoice([], "kind", kind ?? "");
  const [upload, setUpload] = useState<Upload | undefined>();
  const [choices, setChoices] = useState(first);
  const [isRunning, setRunning] = useState(false);
  const [result, setResult] = useState<Result | undefined>();
  const plan = usePlan(upload, choices);
  const told = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (result && document.activeElement === document.body) told.current?.focus();
  }, [result]);
  // After Ctrl+Z has undone the import, the displayed result is out of date.
  useEffect(() => {
    if (acts.note !== undefined) setResult(undefined);
  }, [acts.note]);
  /** Reads a file into memory. Returns `undefined` after it has reported a failure. */
  const read = async (file: File, otherBytes = 0): Promise<Upload | undefined> => {
    const fail = (text: string): undefined => void setResult({ isFailure: true, text });
    setResult(undefined);
    if (file.size + otherBytes > UPLOAD_BYTES_MAX) {
      const subject = otherBytes > 0 ? "Both editions together are" : `${file.name} is`;
      return fail(`${subject} larger than ${formatBytes(UPLOAD_BYTES_MAX)}. Use “concordat import” instead.`);
    }
    return file.arrayBuffer().then(
      (bytes) => ({ name: file.name, bytes: new Blob([bytes]) }),
      (error: Error) => fail(`Could not read ${file.name}. ${error.message}`),
    );
  };
  const choose = async (file: File): Promise<void> => {
    setUpload(undefined);
    // Reset the options, because options such as "replace" were chosen for another file.
    setChoices(first);
    setUpload(await read(file));
  };
  const choosePrevious = async (file: File | undefined): Promise<void> => {
    const previous = file && (await read(file, upload?.bytes.size));
    setUpload((current) => current && { ...current, previous });
  };
  useEffect(() => {
    if (dropped && !isRunning) void choose(dropped);
  }, [dropped]);
  /**
   * Shows the result of a write. The write makes any displayed import plan out of date, so the plan is requested again.
   */
  const report = (written: Result): void => {
    setResult(written);
    setChoices((same) => [...same]);
  };
  const importAsPlanned = async (file: Upload, confirmed: ImportChoices): Promise<UploadReport> => {
    if (!isSamePlan((await planImport(file, choices)).outcome, plan.report?.outcome)) throw new Error(PLAN_OUTDATED);
    let imported: UploadReport = {};
    await acts.perform(async () => {
      imported = await runImport(file, confirmed);
      const id = imported.outcome?.id;
      return id === undefined ? id : importAct(file.name, id);
    });
    return imported;
  };
  const confirm = async (confirmed: ImportChoices): Promise<void> => {
    if (upload === undefined) return;
    setRunning(true);
    const { outcome, rejection } = await importAsPlanned(upload, confirmed).catch(rejectionOf);
    setRunning(false);
    if (outcome === undefined) return report({ isFailure: true, text: withoutFlags(rejection?.message ?? "") });
    const counts = `created ${formatEntries(outcome.created)} and updated ${formatCount(outcome.updated)}`;
    const href = addressOf({ view: "table", kind: choiceOf(confirmed, "kind") });
    setResult({ isFailure: false, text: `Imported ${upload.name}: ${counts}.`, href });
    setUpload(undefined);
  };
  return (
    <main class="page import-page">
      <PageHeader
        title="Import"
        parent={{ label: kind ?? "Data", href: addressOf({ view: "table", kind }) }}
        description="Nothing is written until you confirm the plan, and you can undo an import."
      />
      {canWrite ? (
        <FileChooser upload={upload} isDisabled={isRunning} onFile={(file) => void choose(file)} />
      ) : (
        <EmptyState icon={Lock} title="This web UI cannot write entries" />
      )}
      <div ref={told} role="status" class="import-result" tabIndex={-1}>
        {result && (
          <Callout tone={result.isFailure ? "trouble" : "well"}>
            {result.text} {result.href !== undefined && <a href={result.href}>View the entries</a>}
          </Callout>
        )}
      </div>
      {upload && (
        <div class="import-steps">
          <ImportOptions
            choices={choices}
            format={plan.report?.format}
            advised={adviceIn(plan.report?.rejection?.remedy).open}
            onChoices={setChoices}
            previous={upload.previous?.name}
            onPrevious={(file) => void choosePrevious(file)}
          />
          <ImportPlan
            upload={upload}
            choices={choices}
            {...plan}
            isRunning={isRunning}
            onChoices={setChoices}
            onConfirm={(confirmed) => void confirm(confirmed)}
          />
        </div>
      )}
      <ImportList onUndone={(text, isWhole) => report({ isFailure: !isWhole, text })} />
    </main>
  );
};

interface Result {
  readonly isFailure: boolean;
  readonly text: string;
  readonly href?: string;
}

const PLAN_OUTDATED =
  "Nothing was imported, because someone else has changed some of the entries since the plan was made. Check the new plan, and confirm again.";

const rejectionOf = ({ message }: Error): UploadReport => ({ rejection: { message, remedy: undefined } });

/** The delay before a new import plan is requested, because the user may still be typing an option. */
const TYPING_MS = 250;

/**
 * Requests a plan whenever the file or an option changes. The previous plan for the same file stays visible until the
 * new plan arrives.
 */
const usePlan = (upload: Upload | undefined, choices: ImportChoices) => {
  const [planned, setPlanned] = useState<{ upload: Upload; choices: ImportChoices; report: UploadReport }>();
  useEffect(() => {
    if (upload === undefined) return;
    const stopped = new AbortController();
    const timer = setTimeout(async () => {
      const report = await planImport(upload, choices, stopped.signal).catch(rejectionOf);
      if (!stopped.signal.aborted) setPlanned({ upload, choices, report });
    }, TYPING_MS);
    return () => {
      clearTimeout(timer);
      stopped.abort();
    };
  }, [upload, choices]);
  const ofFile = planned?.upload === upload ? planned : undefined;
  return { report: ofFile?.report, isStale: ofFile?.choices !== choices };
};

interface FileChooserProps {
  readonly upload: Upload | undefined;
  readonly isDisabled: boolean;
  readonly onFile: (file: File) => void;
}

/** Renders the file input. The input covers the whole drop zone, so that drag and drop works too. */
const FileChooser = ({ upload, isDisabled, onFile }: FileChooserProps) => (
  <div class={upload ? "file-chooser chosen" : "file-chooser"}>
    <span class="empty-icon">
      <FileUp />
    </span>
    <strong>{upload?.name ?? "Choose a file, or drop it here"}</strong>
    <span class="soft">
      {upload
        ? `${formatBytes(upload.bytes.size)} · Choose another file`
        : "CSV, JSON, NDJSON or LDIF, optionally compressed with gzip"}
    </span>
    <input
      type="file"
      aria-label="File to import"
      disabled={isDisabled}
      onChange={({ currentTarget }) => {
        const [file] = currentTarget.files ?? [];
        if (file) onFile(file);
        // Reset the input, so that choosing a corrected file with the same name fires another change event.
        currentTarget.value = "";
      }}
    />
  </div>
);
