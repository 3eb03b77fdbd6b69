import { TextError } from "@concordat/config";
import { isJsonObject, isTagged, type Json } from "@concordat/json";
import { forShell } from "@concordat/system";
import { jsonIn } from "../cell/cell.js";
import { plainValues } from "./foreign-values.js";
import { type ImportOptions, UnclearFile } from "./import-options.js";
import { option } from "./printed-option.js";

export interface JsonPlan {
  readonly kind: "json";
  /** `lines` means one value per line. `documents` means values that may span lines, optionally inside an array. */
  readonly layout: "lines" | "documents";
  /** Whether each object holds the attributes directly, without an `attributes` wrapper. */
  readonly isBare: boolean;
  /** The path of the array of rows, followed by the path to the attributes within each row. */
  readonly rows: readonly string[];
}

/** Matches an array, or an object that continues past its first line. */
const DOCUMENTS = /^\s*(?:\[|\{(?:[^\n]*[{,])?[^\S\n]*\n\s*["}]|\{[^\n]*\[[^\S\n]*\n)/;

/**
 * Decides how to read a JSON file.
 *
 * @throws UnclearFile if the file is a single object that wraps the rows, which is a common output format of databases
 * and tools
 */
export const planJson = (head: string, isWhole: boolean, { bare = false, rows }: ImportOptions): JsonPlan => {
  const { lists, isOneObject, beginning } = listsIn(head.trim(), isWhole);
  if (rows !== undefined) {
    // Given a path such as `data.users.doc`, the array may be at `data.users` or at `data.users.doc`, so check the
    // file's content.
    const list = lists.find(({ path }) => `${rows}.`.startsWith(`${path}.`))?.path ?? rows.replace(/\..*/s, "");
    if (isOneObject && !lists.some(({ path }) => path === list)) {
      const path = rows.split(".");
      const json = path.reduce((outer, name) => (isJsonObject(outer) ? outer[name] : undefined), jsonIn(beginning));
      expectNoKeyedRows(json, path.map((name) => `[${JSON.stringify(name)}]`).join(""));
    }
    const members = rows.slice(list.length + 1);
    return { kind: "json", layout: "documents", isBare: true, rows: [list, ...(members ? members.split(".") : [])] };
  }
  const plan: JsonPlan = { kind: "json", layout: DOCUMENTS.test(head) ? "documents" : "lines", isBare: bare, rows: [] };
  if (!isOneObject || /^\s*\{\s*"(?:uuid|attributes)"\s*:/.test(head)) return plan;
  if (/^\s*\{\s*"[^"]*"\s*:\s*\{\s*"0"\s*:/.test(head))
    throw oneObject(
      "one property per column",
      'Write one object per row instead. In pandas, use to_json(orient="records").',
    );
  // With --bare, a nested array may just be an attribute of a single entry, so ignore it unless it makes up most of the
  // file.
  const taken = lists.filter(({ path, length }) => !bare || !path.includes(".") || length > 0.8 * head.length);
  const [list, table] = ["{", "["].map((sign) => taken.find(({ first }) => first === sign)?.path);
  if (list) {
    const remedy = `To import each element of the array, add ${option("--rows", list)}\n${AS_ONE_ENTRY}`;
    throw oneObject(`an array in ${JSON.stringify(list)}`, remedy);
  }
  if (table) {
    const remedy = `Convert it to CSV${withJq("-r", `.${table}[] | @csv`, "import")}`;
    throw oneObject(`an array of arrays in ${JSON.stringify(table)}`, remedy);
  }
  expectNoKeyedRows(jsonIn(beginning));
  return plan;
};

/**
 * Throws `UnclearFile` if each property of an object is a separate record. This prevents the whole object from being
 * imported as a single entry.
 */
const expectNoKeyedRows = (json: Json | undefined, path = ""): void => {
  if (!isJsonObject(json) || keyedRows(json) === undefined) return;
  // MongoDB and DynamoDB wrap each plain value in an object.
  const keyed = keyedRows(plainValues(json), path);
  if (keyed === undefined) return;
  const how = withJq("-c", `.${keyed} | to_entries[] | {key} + .value`, "import --bare");
  throw oneObject("one property per entry", `Convert it to one entry per line${how}\n${AS_ONE_ENTRY}`);
};

/**
 * Returns the end of a remedy message, which tells the user to convert the file with a jq filter and pass the result to
 * a command.
 */
const withJq = (option: string, filter: string, command: string): string =>
  forShell({
    posix: `: jq ${option} '${filter}' FILE | concordat ${command} -`,
    powershell: `, for example with jq ${option} and the filter '${filter}'. Then pass the resulting file to: concordat ${command}`,
  });

const AS_ONE_ENTRY = "To import the whole object as one entry, wrap it in [ ].";

const oneObject = (content: string, remedy: string): UnclearFile =>
  new UnclearFile(`this file is a single JSON object with ${content}`, remedy);

/** Returns the jq path of the entries in a document such as `{"users": {"u1": {…}, "u2": {…}}}`. */
const keyedRows = (json: Json | undefined, path = ""): string | undefined => {
  const members = isJsonObject(json) ? Object.entries(json) : [];
  const sizes = members.map(([, member]) =>
    isJsonObject(member) && !isTagged(member) ? Object.keys(member).length : 0,
  );
  if (members.length === 0 || sizes.includes(0)) return undefined;
  const [name, largest] = members[sizes.indexOf(Math.max(...sizes))] as [string, Json];
  return keyedRows(largest, `${path}[${JSON.stringify(name)}]`) ?? (members.length > 1 ? path : undefined);
};

/**
 * Returns the array-valued properties of the file's first object, longest first, and whether the file contains only
 * that object. `beginning` is a prefix of the object that ends after its last complete nested object, with closing
 * brackets added to make it valid JSON.
 */
const listsIn = (head: string, isWhole: boolean) => {
  const walk = new MemberWalk();
  const lists: { readonly path: string; readonly first: string | undefined; length: number }[] = [];
  let at = 0;
  let closed = { at, depth: 0 };
  do {
    const wasInList = walk.listDepth > 0;
    const depthBefore = walk.depth;
    walk.step(head.charAt(at));
    at += 1;
    if (walk.depth < depthBefore) closed = { at, depth: walk.depth };
    const list = lists.at(-1);
    if (list && wasInList) list.length += 1;
    else if (walk.listDepth > 0) lists.push({ path: walk.path, first: head.slice(at, at + 100).trim()[0], length: 0 });
  } while (at < head.length && walk.isOpen);
  const isOneObject = head.startsWith("{") && at === head.length && (isWhole || walk.isOpen);
  const beginning = head.slice(0, closed.at) + "}".repeat(closed.depth);
  return { lists: lists.sort((one, other) => other.length - one.length), isOneObject, beginning };
};

/**
 * Yields the input as bytes. If `member` is given, everything outside that array is replaced with spaces, so that line
 * and column numbers are preserved.
 *
 * @throws TextError if the input ends without containing that array
 */
export async function* listInMember(pieces: AsyncIterable<string>, member?: string): AsyncGenerator<Uint8Array> {
  const walk = new MemberWalk();
  const isInside = (): boolean => (walk.path === member ? walk.listDepth > 0 : walk.path.startsWith(`${member}.`));
  let isFound = member === undefined;
  const keptOrBlank = (sign: string): string => {
    const wasInside = isInside();
    walk.step(sign);
    isFound ||= wasInside;
    return wasInside || isInside() || sign === "\n" ? sign : " ";
  };
  for await (const piece of pieces)
    yield Buffer.from(member === undefined ? piece : Array.from(piece, keptOrBlank).join(""));
  if (!isFound)
    throw new TextError(`has no array at ${JSON.stringify(member)}`, 1, "Pass the path of the array with --rows.");
}

/** Tracks the current property path in a JSON document, one character at a time. It does not descend into arrays. */
class MemberWalk {
  /** The current property path, such as `data.users`. */
  path = "";
  /** The nesting depth inside the current array, or 0 outside any array. */
  listDepth = 0;
  readonly #names: string[] = [];
  /** The last string that was read outside an array. */
  #text = "";
  #state: "outside" | "string" | "escape" = "outside";

  /** The number of open objects outside arrays. */
  get depth(): number {
    return this.#names.length;
  }

  get isOpen(): boolean {
    return this.#names.length + this.listDepth > 0;
  }

  step(sign: string): void {
    if (this.#state !== "outside") {
      if (this.#state === "escape") this.#state = "string";
      else if (sign === "\\" || sign === '"') this.#state = sign === '"' ? "outside" : "escape";
      if (this.#state !== "outside" && this.listDepth === 0 && this.#text.length < NAME_MAX) this.#text += sign;
    } else if (sign === '"') [this.#state, this.#text] = ["string", ""];
    else if (sign === "[" || (sign === "{" && this.listDepth > 0)) this.listDepth += 1;
    else if (this.listDepth > 0) this.listDepth -= Number(sign === "]" || sign === "}");
    else if ("{:}".includes(sign)) {
      if (sign !== "{") this.#names.pop();
      if (sign !== "}") this.#names.push(sign === ":" ? this.#text : "");
      this.path = this.#names.join(".");
    }
  }
}

/** The maximum length of a tracked property name. A longer name is unlikely to be passed as an option. */
const NAME_MAX = 1_000;
