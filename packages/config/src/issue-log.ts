import { type ConfigIssue, type ConfigIssueCode, issueTextMax } from "./config-issue.js";
import { starPrivateKeys } from "./private-keys.js";
import { starPasswords, starSecrets } from "./quote.js";
import type { Span } from "./toml-outline.js";
import type { SettingPath, TomlPlaces } from "./toml-places.js";

/** The location of an issue: the key or value of a setting, a range of the text, or an environment variable. */
export type Place =
  | { readonly kind: "key" | "value"; readonly path: SettingPath }
  | { readonly kind: "span"; readonly span: Span }
  | { readonly kind: "variable"; readonly name: string; readonly value: string };

export interface Remedy {
  readonly suggestion?: string;
  readonly help?: string;
}

/** An error in a range of the source text. */
export interface Fault {
  readonly span: Span;
  readonly code: ConfigIssueCode;
  readonly message: string;
  readonly remedy: Remedy;
}

export interface IssueLog {
  readonly report: (place: Place, code: ConfigIssueCode, message: string, remedy?: Remedy) => void;
  /** Returns the line number of a setting, starting at 1. */
  readonly lineOf: (path: SettingPath) => number;
  /** Returns the issues sorted by position, with issues in environment variables last. */
  readonly issues: () => readonly ConfigIssue[];
}

export const createIssueLog = (file: string, text: string, places: TomlPlaces): IssueLog => {
  const inFile: { readonly start: number; readonly issue: ConfigIssue }[] = [];
  const inEnvironment: ConfigIssue[] = [];
  const lineStarts = startsOfLines(text);
  // A line from the middle of a PEM block cannot be recognized on its own.
  const redacted = starPrivateKeys(text);

  const spanOf = (place: Place & { readonly kind: "key" | "value" | "span" }): Span => {
    if (place.kind === "span") return place.span;
    return places.nearest(place.path)[place.kind];
  };

  return {
    report: (place, code, message, remedy = {}) => {
      if (place.kind === "variable") {
        const source = { file: `$${place.name}`, text: place.value, line: 1, lineStart: 0 };
        inEnvironment.push(toIssue(source, { start: 0, end: place.value.length }, code, message, remedy));
        return;
      }
      const span = spanOf(place);
      const line = lineAt(lineStarts, span.start);
      const source = { file, text: redacted, line, lineStart: lineStarts[line - 1] ?? 0 };
      const isInKey = redacted[span.start] !== text[span.start];
      const issue = isInKey
        ? toIssue(source, span, code, "this is part of a private key", { help: "remove the key from this file" })
        : toIssue(source, span, code, message, remedy);
      inFile.push({ start: span.start, issue });
    },
    lineOf: (path) => lineAt(lineStarts, places.nearest(path).key.start),
    issues: () => [...inFile.sort((a, b) => a.start - b.start).map(({ issue }) => issue), ...inEnvironment],
  };
};

interface Source {
  readonly file: string;
  readonly text: string;
  readonly line: number;
  readonly lineStart: number;
}

const toIssue = (source: Source, span: Span, code: ConfigIssueCode, message: string, remedy: Remedy): ConfigIssue => {
  const [sourceLine = ""] = source.text.slice(source.lineStart).split(/\r?\n/, 1);
  const [offending = ""] = source.text.slice(span.start, span.end).split(/\r?\n/, 1);
  const shown = starSecrets(offending);
  return {
    file: source.file,
    line: source.line,
    column: span.start - source.lineStart + 1,
    code,
    message: starSecrets(message),
    text: shown.length > issueTextMax ? `${shown.slice(0, issueTextMax - 1)}…` : shown,
    ...starRemedy(remedy),
    sourceLine: starSecrets(sourceLine),
  };
};

const starRemedy = ({ suggestion, help }: Remedy): Remedy => ({
  ...(suggestion === undefined ? {} : { suggestion: starPasswords(suggestion) }),
  ...(help === undefined ? {} : { help: starPasswords(help) }),
});

const startsOfLines = (text: string): readonly number[] => {
  const starts = [0];
  for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) starts.push(at + 1);
  return starts;
};

const lineAt = (lineStarts: readonly number[], offset: number): number => {
  let low = 0;
  let high = lineStarts.length;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if ((lineStarts[middle] ?? 0) <= offset) low = middle;
    else high = middle;
  }
  return low + 1;
};
