import type { UploadFormat } from "@concordat/import";
import { useReading } from "../../daemon/use-reading.js";
import { columnsFor, KIND, rulesOf, schemaFor } from "../../model/data/columns.js";
import { type ImportAdvice, type ImportOffer, offerDatePatterns } from "../../model/data/import-advice.js";
import { choiceOf, choicesOf, type ImportChoices, withRemedy } from "../../model/data/import-choices.js";
import { UUID } from "../../model/data/value.js";
import { Button } from "../button.js";
import { useData } from "../data/data-context.js";
import { EncodingChoice } from "./encoding-choice.js";

export interface ImportRemediesProps {
  readonly advice: ImportAdvice;
  readonly bytes: Blob;
  readonly format: UploadFormat | undefined;
  readonly choices: ImportChoices;
  readonly onChoices: (choices: ImportChoices) => void;
}

/** Renders the choices that let a stopped import continue. */
export const ImportRemedies = ({ advice, bytes, format, choices, onChoices }: ImportRemediesProps) => {
  const { schema } = useData();
  const choose = (more: ImportChoices): void => onChoices(withRemedy(choices, more));
  const { sentences, offers, open } = advice;
  if (choiceOf(open, "encoding") !== undefined)
    return <EncodingChoice bytes={bytes} onEncoding={(encoding) => choose([["encoding", encoding]])} />;
  const columns = format?.columns ?? [];
  const dates = columns
    .filter(({ name }) => choicesOf(open, "date").includes(`${name}=PATTERN`))
    .flatMap(({ name, sample }) => offerDatePatterns(name, sample));
  const zones = new Set(choiceOf(open, "time-zone") ? [Intl.DateTimeFormat().resolvedOptions().timeZone, "UTC"] : []);
  const own = schemaFor(schema, choiceOf(choices, "kind"));
  const foreignKeys = columns.flatMap(({ name, sample }) => {
    const advised = choicesOf(open, "reference").find(
      (one) => one.startsWith(`${name}=`) && one.endsWith(".ATTRIBUTE"),
    );
    const kind = advised?.slice(name.length + 1, -".ATTRIBUTE".length) ?? rulesOf(own, name)?.target;
    const isChosen = choicesOf(choices, "reference").some((one) => one.startsWith(`${name}=`));
    const needsKey = advised !== undefined || (sample !== "" && !UUID.test(sample));
    return kind !== undefined && needsKey && !isChosen ? { column: name, kind } : [];
  });
  if (dates.length > 0) return <Question text="How are the dates written?" offers={dates} onChoose={choose} />;
  // Ask one question at a time, and first the one about which the import has stopped.
  const [foreignKey] = foreignKeys;
  const isAboutReference = choiceOf(open, "reference") !== undefined || offers.length + open.length === 0;
  const zoneOffers = [...zones].map<ImportOffer>((zone) => ({
    label: `The times are in ${zone}`,
    choices: [["time-zone", zone]],
  }));
  return (
    <>
      {foreignKey && isAboutReference ? (
        <ForeignKeyChoice {...foreignKey} onChoose={choose} />
      ) : (
        sentences.map((text) => <p key={text}>{text}</p>)
      )}
      <Offers offers={[...zoneOffers, ...offers]} onChoose={choose} />
    </>
  );
};

interface OffersProps {
  readonly offers: readonly ImportOffer[];
  readonly onChoose: (choices: ImportChoices) => void;
}

export const Offers = ({ offers, onChoose }: OffersProps) =>
  offers.length > 0 && (
    <ul class="import-remedies">
      {offers.map(({ label, choices }) => (
        <li key={label}>
          <Button onClick={() => onChoose(choices)}>{label}</Button>
        </li>
      ))}
    </ul>
  );

const Question = ({ text, ...offers }: OffersProps & { readonly text: string }) => (
  <>
    <p>{text}</p>
    <Offers {...offers} />
  </>
);

interface ForeignKeyChoiceProps extends Pick<OffersProps, "onChoose"> {
  readonly column: string;
  /** The kind to which the column refers. */
  readonly kind: string;
}

/** The number of entries that are sampled to find the attributes of a kind. */
const EXAMPLES = 20;

const ForeignKeyChoice = ({ column, kind, onChoose }: ForeignKeyChoiceProps) => {
  const { api, feed, schema } = useData();
  const entries = useReading(feed, kind, (signal) => api.list({ kind, limit: EXAMPLES }, signal)).value?.entries ?? [];
  const offers = columnsFor(schema, kind, entries).flatMap<ImportOffer>(({ name, rules }) => {
    const example = entries.map(({ attributes }) => attributes[name]).find((value) => value !== undefined);
    if (name === KIND || rules?.reference || (typeof example !== "string" && typeof example !== "number")) return [];
    return { label: `Its ${name}, such as ${example}`, choices: [["reference", `${column}=${kind}.${name}`]] };
  });
  const next = offers.length > 0 ? "What does the column contain?" : "Import those entries first.";
  const text = `The column “${column}” refers to an entry of the kind ${kind}. ${next}`;
  return <Question text={text} offers={offers} onChoose={onChoose} />;
};
