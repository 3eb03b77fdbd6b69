import { TextError } from "@concordat/config";

const [QUOTE, BACKSLASH, COMMA] = [0x22, 0x5c, 0x2c];
const [OPEN_OBJECT, CLOSE_OBJECT, OPEN_ARRAY, CLOSE_ARRAY] = [0x7b, 0x7d, 0x5b, 0x5d];
const [NEWLINE, BLANK] = [0x0a, 0x20];

/** Follows the members of one JSON object, a byte at a time, down to the first list. */
class MemberWalk {
  depth = 0;
  /** The members in which the walk is: `data.users`. */
  path = "";
  #names: readonly string[] = [];
  /** Of the list in which it is, or 0. */
  #listDepth = 0;
  #string: number[] | undefined;
  #isEscaped = false;

  get isInList(): boolean {
    return this.#listDepth > 0;
  }

  step(byte: number): void {
    const isName = this.#listDepth === 0 && this.#names.length < this.depth;
    if (this.#string) {
      if (!this.#isEscaped && byte === QUOTE) {
        if (isName) this.#move([...this.#names, Buffer.from(this.#string).toString()]);
        this.#string = undefined;
        return;
      }
      this.#isEscaped = !this.#isEscaped && byte === BACKSLASH;
      if (isName) this.#string.push(byte);
    } else if (byte === QUOTE) this.#string = [];
    else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) {
      this.depth += 1;
      if (byte === OPEN_ARRAY) this.#listDepth ||= this.depth;
    } else if (byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) {
      this.depth -= 1;
      if (this.depth < this.#listDepth) this.#listDepth = 0;
      if (this.#names.length > this.depth) this.#move(this.#names.slice(0, -1));
    } else if (byte === COMMA && this.#listDepth === 0) this.#move(this.#names.slice(0, -1));
  }

  #move(names: readonly string[]): void {
    this.#names = names;
    this.path = names.join(".");
  }
}

/**
 * Blanks out everything but the list in `member`, so that lines and columns stay what they are.
 *
 * @throws TextError at the end of a text without that list
 */
export async function* listInMember(chunks: AsyncIterable<Uint8Array>, member: string): AsyncGenerator<Uint8Array> {
  const walk = new MemberWalk();
  /** Of the member, while the walk is in it. */
  let depth = 0;
  let isFound = false;
  for await (const chunk of chunks) {
    const list = Buffer.from(chunk);
    for (const [index, byte] of chunk.entries()) {
      const before = walk.depth;
      walk.step(byte);
      if (depth === 0 && walk.path === member) depth = walk.depth;
      const isInside = depth > 0 && Math.max(before, walk.depth) > depth;
      if (depth > 0 && walk.depth <= depth && walk.path !== member) depth = 0;
      isFound ||= isInside;
      if (!isInside && byte !== NEWLINE) list[index] = BLANK;
    }
    yield list;
  }
  if (!isFound) throw new TextError(`has no list in ${JSON.stringify(member)}`, 1, "name its member: --rows MEMBER");
}

interface MemberList {
  readonly path: string;
  readonly first: string;
  bytes: number;
}

export interface MemberLists {
  /** The members with a list, such as `data.users`, each with the first sign in that list. The longest comes first. */
  readonly lists: readonly MemberList[];
  /** Whether the text has this object alone, as far as it is known. */
  readonly isOneObject: boolean;
  /** Whether each member has the values of one column, by the number of the row. */
  readonly isByColumn: boolean;
}

export const memberLists = (head: string, isWhole: boolean): MemberLists => {
  const walk = new MemberWalk();
  const bytes = Buffer.from(head.trim());
  const lists: MemberList[] = [];
  let end = bytes.length;
  for (const [index, byte] of bytes.entries()) {
    const wasInList = walk.isInList;
    walk.step(byte);
    const [, first = ""] =
      (!wasInList && walk.isInList && /^\[\s*(.)/.exec(bytes.toString("latin1", index, index + 100))) || [];
    if (first) lists.push({ path: walk.path, first, bytes: 0 });
    const list = lists.at(-1);
    if (list && walk.isInList) list.bytes += 1;
    if (walk.depth > 0) continue;
    end = index + 1;
    break;
  }
  const isOneObject = bytes[0] === OPEN_OBJECT && end === bytes.length && (isWhole || walk.depth > 0);
  const isEntry = /^\{\s*"(?:uuid|attributes)"\s*:/.test(head.trimStart());
  return {
    lists: lists.sort((one, other) => other.bytes - one.bytes),
    isOneObject: isOneObject && !isEntry,
    isByColumn: /^\{\s*"[^"]*"\s*:\s*\{\s*"0"\s*:/.test(head.trimStart()),
  };
};
