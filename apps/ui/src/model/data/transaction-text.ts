import type { RecordedChangeJson, RecordedTransactionJson, RevertOutcomeJson } from "@concordat/http-api/json";
import { shellWord } from "../command-twin.js";
import { formatEntries } from "../quantity.js";
import { listed } from "./decision.js";
import { changesBetween, type ValueChange } from "./value-changes.js";

/** Selects the transactions to revert. */
export interface RevertFilter {
  readonly transactions?: readonly string[] | undefined;
  readonly by?: string | undefined;
  readonly site?: string | undefined;
  readonly since?: string | undefined;
}

const ATTRIBUTES_NAMED = 3;

/** Describes what a transaction did, for example "Changed price of 500 entries". */
export const summaryText = ({ summary, revert, entries }: RecordedTransactionJson): string => {
  const { created, changed, deleted, attributes } = summary;
  const names = attributes.length === 0 || attributes.length > ATTRIBUTES_NAMED ? "" : `${listed(attributes)} of `;
  const isRestored = entries.some((one) => one.isRestored) && entries.every((one) => verbOf(one, revert) !== "created");
  const parts = [
    ...(created > 0 ? [`${revert || isRestored ? "restored" : "created"} ${formatEntries(created)}`] : []),
    ...(changed > 0 ? [`changed ${names}${formatEntries(changed)}`] : []),
    ...(deleted > 0 ? [`deleted ${formatEntries(deleted)}`] : []),
  ];
  return capitalized(parts.join(", ") || "changed no values");
};

/** Returns the verb for a change. A revert never creates a new entry, so its creations are restored entries. */
export const verbOf = (
  { action, isRestored }: RecordedChangeJson,
  revert: RecordedTransactionJson["revert"],
): string => (action === "created" && (revert || isRestored) ? "restored" : action);

export const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

export const entriesIn = ({ summary: { created, changed, deleted } }: RecordedTransactionJson): number =>
  created + changed + deleted;

/**
 * Describes an actor such as `import ID prices.csv` as "import of prices.csv". Returns `undefined` for other actors.
 */
export const importIn = (actor: string): string | undefined => {
  if (/^undo of import [0-9a-f-]{36}$/.test(actor)) return "undo of an import";
  const [, file] = /^import [0-9a-f-]{36} (.+)$/.exec(actor) ?? [];
  if (file === undefined) return undefined;
  return file === "(undo)" ? "undo of an import" : `import of ${fileName(file)}`;
};

export const fileName = (path: string): string => (path === "-" ? "standard input" : path.replace(/^.*[/\\]/, ""));

/**
 * Returns the transactions to undo when the user clicks a transaction's Revert button. There can be many, because an
 * import or a revert may span several transactions.
 */
export const revertTarget = ({
  id,
  shortId,
  by,
  revert,
}: Pick<RecordedTransactionJson, "id" | "shortId" | "by" | "revert">): {
  readonly filter: RevertFilter;
  readonly name: string;
} => {
  if (revert) return { filter: { transactions: [revert.id] }, name: `the revert ${revert.shortId}` };
  const made = importIn(by);
  return made
    ? { filter: { by }, name: `the ${made}` }
    : { filter: { transactions: [id] }, name: `transaction ${shortId}` };
};

export const recordedValues = ({ action, before, after, merges }: RecordedChangeJson): readonly ValueChange[] =>
  changesBetween(before, after).map((change) => ({
    ...change,
    isPartial: action === "changed" && merges[change.name] === "set",
  }));

/** Returns the label of the button that confirms a revert, or `undefined` if the revert would write nothing. */
export const revertAction = ({ returned, changed, deleted }: RevertOutcomeJson): string | undefined => {
  if (changed > 0) return deleted > 0 ? "Revert, replace and delete" : "Revert and replace values";
  if (deleted > 0) return `Revert and delete ${formatEntries(deleted)}`;
  return returned > 0 ? `Revert and restore ${formatEntries(returned)}` : undefined;
};

/** Returns the command or the library call that is equivalent to a revert. */
export const revertCommand = (
  { transactions = [], by, site, since }: RevertFilter,
  suffix: string,
  isProgram: boolean,
): string => {
  if (isProgram) {
    const members = [
      ...(transactions.length > 0 ? [`transactions: ${JSON.stringify(transactions)}`] : []),
      ...(by === undefined ? [] : [`by: ${JSON.stringify(by)}`]),
      ...(site === undefined ? [] : [`site: ${JSON.stringify(site)}`]),
      ...(since === undefined ? [] : [`since: new Date(${JSON.stringify(since)})`]),
    ];
    return `await replica.revert({ ${members.join(", ")} })`;
  }
  const words = [
    ...transactions,
    ...(by === undefined ? [] : ["--by", by]),
    ...(site === undefined ? [] : ["--site", site]),
    ...(since === undefined ? [] : ["--since", since]),
  ];
  return `concordat revert ${words.map(shellWord).join(" ")}${suffix}`;
};

/** Explains why a revert skips an entry. The returned text is displayed after the entry's name. */
export const skipText = ({ reason, attributes, message }: RevertOutcomeJson["skippedEntries"][number]): string => {
  const kept = attributes.length === 0 ? "is left unchanged" : `keeps its ${listed(attributes)}`;
  if (reason === "changed-since") return `${kept}, because someone has changed it in the meantime.`;
  if (reason === "deleted-since") return "is skipped, because it has been deleted in the meantime.";
  if (reason === "ambiguous")
    return "is not reverted completely, because disconnected nodes created it more than once.";
  if (reason === "family") return "is left unchanged, because its parent is left unchanged.";
  if (reason === "unrecorded")
    return attributes.length === 0
      ? "is not reverted completely, because some of its history records are missing."
      : `${kept}, because the history has no record of the earlier value.`;
  return reason === "referenced" ? "is not deleted, because other entries refer to it." : `${kept}. ${message}`;
};

/** The prefixes of the actor names for tokens, commands, the web UI and applications. */
const ACTOR_PREFIXES = ["app", "token", "cli", "ui"];

/**
 * Returns the actors that the user may have meant by `typed`: the input with each standard prefix, and recent actors
 * with similar names.
 */
export const actorCandidates = (typed: string, recent: readonly string[]): readonly string[] => {
  const similar = recent.filter((actor) => actor.toLowerCase().includes(typed.toLowerCase()));
  const candidates = new Set([...similar, ...ACTOR_PREFIXES.map((prefix) => `${prefix} ${typed}`)]);
  return [...candidates].filter((actor) => actor !== typed).slice(0, CANDIDATES_MAX);
};

const CANDIDATES_MAX = 10;
