import { TextError } from "@concordat/config";
import { isJsonObject, type Json } from "@concordat/json";
import { jsonIn } from "./cell.js";
import { type ImportOptions, UnclearFile } from "./import-options.js";

export interface JsonPlan {
  readonly kind: "json";
  /** One value a line, or values over any number of lines, perhaps in an array. */
  readonly layout: "lines" | "documents";
  /** Whether each object holds the attributes themselves. */
  readonly isBare: boolean;
  /** The member with the list of rows, and that of each row with the attributes. */
  readonly rows: readonly string[];
}

/** An array, or an object that continues after its first line. */
const DOCUMENTS = /^\s*(?:\[|\{(?:[^\n]*[{,])?[^\S\n]*\n\s*["}]|\{[^\n]*\[[^\S\n]*\n)/;

/** @throws UnclearFile for one object that holds the rows, as databases and tools print them: it is no single entry */
export const planJson = (head: string, isWhole: boolean, { bare = false, rows }: ImportOptions): JsonPlan => {
  const { lists, isOneObject } = listsIn(head.trim(), isWhole);
  if (rows !== undefined) {
    // `data.users.doc` may be `doc` of each member of `data.users`: the file tells.
    const list = lists.find(({ path }) => `${rows}.`.startsWith(`${path}.`))?.path ?? rows.replace(/\..*/s, "");
    const members = rows.slice(list.length + 1);
    return { kind: "json", layout: "documents", isBare: true, rows: [list, ...(members ? members.split(".") : [])] };
  }
  const plan: JsonPlan = { kind: "json", layout: DOCUMENTS.test(head) ? "documents" : "lines", isBare: bare, rows: [] };
  if (!isOneObject || /^\s*\{\s*"(?:uuid|attributes)"\s*:/.test(head)) return plan;
  if (/^\s*\{\s*"[^"]*"\s*:\s*\{\s*"0"\s*:/.test(head))
    throw oneObject("a member for each column", 'write it by rows: in pandas, to_json(orient="records")');
  // With --bare, an entry may have a list in one of its maps.
  const taken = lists.filter(({ path, length }) => !bare || !path.includes(".") || length > 0.8 * head.length);
  const [list, table] = ["{", "["].map((sign) => taken.find(({ first }) => first === sign)?.path);
  if (list) {
    const remedy = `to import each member of the list, add --rows ${list}; to import the object as one entry, write it in [ ]`;
    throw oneObject(`a list in ${JSON.stringify(list)}`, remedy);
  }
  if (table) {
    const remedy = `write that as CSV: jq -r '.${table}[] | @csv' FILE | concordat import -`;
    throw oneObject(`a table in ${JSON.stringify(table)}`, remedy);
  }
  const keyed = isWhole && !bare ? keyedRows(jsonIn(head)) : undefined;
  if (keyed === undefined) return plan;
  const command = `jq -c '.${keyed} | to_entries[] | {key} + .value' FILE | concordat import --bare -`;
  throw oneObject("a member for each entry", `write them one a line: ${command}`);
};

const oneObject = (content: string, remedy: string): UnclearFile =>
  new UnclearFile(`this is one large object, with ${content}`, remedy);

/** Where the entries are in `{"users": {"u1": {…}, "u2": {…}}}`. */
const keyedRows = (json: Json | undefined, path = ""): string | undefined => {
  const members = isJsonObject(json) ? Object.entries(json) : [];
  const sizes = members.map(([, member]) => (isJsonObject(member) ? Object.keys(member).length : 0));
  if (members.length === 0 || sizes.includes(0)) return undefined;
  const [name, largest] = members[sizes.indexOf(Math.max(...sizes))] as [string, Json];
  return keyedRows(largest, `${path}[${JSON.stringify(name)}]`) ?? (members.length > 1 ? path : undefined);
};

/** The members of the first object that have a list, the longest first, and whether the text has that object alone. */
const listsIn = (head: string, isWhole: boolean) => {
  const walk = new MemberWalk();
  const lists: { readonly path: string; readonly first: string | undefined; length: number }[] = [];
  let at = 0;
  do {
    const wasInList = walk.listDepth > 0;
    walk.step(head.charAt(at));
    at += 1;
    const list = lists.at(-1);
    if (list && wasInList) list.length += 1;
    else if (walk.listDepth > 0) lists.push({ path: walk.path, first: head.slice(at, at + 100).trim()[0], length: 0 });
  } while (at < head.length && walk.isOpen);
  const isOneObject = head.startsWith("{") && at === head.length && (isWhole || walk.isOpen);
  return { lists: lists.sort((one, other) => other.length - one.length), isOneObject };
};

/**
 * The bytes of a text. With a `member`, all but the list in it is blanked out, so that lines and columns stay.
 *
 * @throws TextError at the end of a text without that list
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
  if (!isFound) throw new TextError(`has no list in ${JSON.stringify(member)}`, 1, "name its member: --rows MEMBER");
}

/** Follows the members of a JSON text, a character at a time, down to the first list. */
class MemberWalk {
  /** The members in which the walk is: `data.users`. */
  path = "";
  /** How deep it is in a list. */
  listDepth = 0;
  readonly #names: string[] = [];
  /** The last string outside of a list. */
  #text = "";
  #state: "outside" | "string" | "escape" = "outside";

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

/** A longer string is no name that somebody types. */
const NAME_MAX = 1_000;
