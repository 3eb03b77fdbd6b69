import type { Uuid } from "@concordat/replica/portable";
import type { EntryRow } from "../api/messages.js";

/*
 * A bucket is stored as one JSON object, with one line for each kind. A query parses only the line of its kind, and a
 * change serializes only that line again. `JSON.stringify` writes no line breaks, so no value can imitate one.
 *
 * Each line ends with the kind of its last entry. The opening brace is followed by one space for each line, so that
 * damage which joins two lines cannot hide a kind. Text with any other layout is parsed whole, as ordinary JSON.
 */

const SEPARATOR = "\n,";
const END = "\n}";
const LINE_END = /^,"kind":"([^"\\]+)"\}$/;

const startOf = (lineCount: number): string => `{${" ".repeat(lineCount)}\n`;

export interface CachedEntry extends EntryRow {
  readonly area: string;
  readonly kind: string;
}

type Entries = ReadonlyMap<Uuid, CachedEntry>;

/** The entries of one kind, in at least one of their two forms. */
interface Line {
  text?: string;
  entries?: Entries;
}

/**
 * The cached entries whose UUIDs start with the same two digits. A bucket never changes. Entries that turn out to be
 * unreadable are treated as missing.
 */
export class Bucket {
  /** The stored text until it is first used, and then the lines by kind. */
  #content: string | ReadonlyMap<string, Line>;

  /** @param onDamage is called when some entries turn out to be unreadable. */
  constructor(
    content: string | ReadonlyMap<string, Line> = new Map(),
    private readonly onDamage?: () => void,
  ) {
    this.#content = content;
  }

  /** Returns an entry. Before it reports a missing entry, it parses all lines, because damage may have hit the UUID. */
  get(uuid: Uuid): CachedEntry | undefined {
    const entry = this.peek(uuid);
    if (entry === undefined) for (const kind of this.#lines.keys()) this.ofKind(kind);
    return entry;
  }

  /** Like `get`, but parses only the lines that mention the UUID. Use it for entries that are usually new. */
  peek(uuid: Uuid): CachedEntry | undefined {
    for (const { entries } of this.#lines.values()) if (entries?.has(uuid)) return entries.get(uuid);
    for (const [kind, { entries, text }] of this.#lines) {
      const entry = !entries && text?.includes(uuid) && this.ofKind(kind).get(uuid);
      if (entry) return entry;
    }
    return undefined;
  }

  ofKind(kind: string): Entries {
    const line = this.#lines.get(kind);
    if (line === undefined) return new Map();
    line.entries ??= new Map(this.#parse(`{${line.text}}`).map((entry) => [entry.uuid, entry]));
    return line.entries;
  }

  /** Returns the entries of some kinds, or of all kinds. */
  entries(kinds: Iterable<string> = this.#lines.keys()): CachedEntry[] {
    return [...kinds].flatMap((kind) => [...this.ofKind(kind).values()]);
  }

  /** Returns the kinds whose entries may differ in another bucket. */
  kindsDifferingFrom(other: Bucket): string[] {
    const kinds = new Set([...this.#lines.keys(), ...other.#lines.keys()]);
    return [...kinds].filter((kind) => {
      const text = this.#lines.get(kind)?.text;
      return text === undefined || text !== other.#lines.get(kind)?.text;
    });
  }

  /** Returns a bucket in which some entries are replaced. `undefined` removes an entry. */
  with(changes: ReadonlyMap<Uuid, CachedEntry | undefined>): Bucket {
    const changedByKind = new Map<string, Map<Uuid, CachedEntry>>();
    const entriesOf = ({ kind }: CachedEntry): Map<Uuid, CachedEntry> => {
      const entries = changedByKind.get(kind) ?? new Map(this.ofKind(kind));
      changedByKind.set(kind, entries);
      return entries;
    };
    for (const [uuid, entry] of changes) {
      const former = this.peek(uuid);
      if (former) entriesOf(former).delete(uuid);
      if (entry) entriesOf(entry).set(uuid, entry);
    }
    const lines = new Map(this.#lines);
    for (const [kind, entries] of changedByKind)
      if (entries.size > 0) lines.set(kind, { entries });
      else lines.delete(kind);
    return new Bucket(lines, this.onDamage);
  }

  toText(): string {
    const lines = [...this.#lines.values()];
    for (const line of lines) line.text ??= JSON.stringify(Object.fromEntries(line.entries ?? [])).slice(1, -1);
    return startOf(lines.length) + lines.map(({ text }) => text).join(SEPARATOR) + END;
  }

  get #lines(): ReadonlyMap<string, Line> {
    if (typeof this.#content === "string")
      this.#content = splitLines(this.#content) ?? groupByKind(this.#parse(this.#content));
    return this.#content;
  }

  #parse(text: string): CachedEntry[] {
    try {
      return Object.values(JSON.parse(text));
    } catch {
      this.onDamage?.();
      return [];
    }
  }
}

/** Returns `undefined` unless the text has exactly the layout that `toText` produces. */
const splitLines = (stored: string): Map<string, Line> | undefined => {
  const texts = stored.slice(stored.indexOf("\n") + 1, -END.length).split(SEPARATOR);
  if (!stored.startsWith(startOf(texts.length)) || !stored.endsWith(END)) return undefined;
  const lines = new Map<string, Line>();
  for (const text of texts) {
    const [, kind] = LINE_END.exec(text.slice(text.lastIndexOf(","))) ?? [];
    if (kind === undefined || lines.has(kind)) return undefined;
    lines.set(kind, { text });
  }
  return lines;
};

const groupByKind = (all: readonly CachedEntry[]): Map<string, Line> => {
  const lines = new Map<string, { readonly entries: Map<Uuid, CachedEntry> }>();
  for (const entry of all) {
    const line = lines.get(entry.kind) ?? { entries: new Map() };
    line.entries.set(entry.uuid, entry);
    lines.set(entry.kind, line);
  }
  return lines;
};
