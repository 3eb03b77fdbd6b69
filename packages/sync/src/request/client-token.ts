import type { ServerUuid } from "@concordat/replica";
import { type TokenRow, tokenOfRows } from "@concordat/replica/internal";
import { decodeToken } from "@concordat/replica/sync";
import { SyncProblem } from "./sync-problem.js";

/** Each node leaves only a few marks of its own in a token, so only a forged token has more than this many. */
const MARKS_MAX = 4_096;

/** The estimated memory usage for each character of a decoded token. */
const CHARACTER_BYTES = 6;

/** What a token consists of. */
export interface TokenContent {
  /** The writes that the token stands for. */
  readonly rows: readonly TokenRow[];
  /** The rows with the time 0. Every node covers such rows, so the route stores its own notes in them. */
  readonly marks: readonly ServerUuid[];
}

/**
 * A token from a request. It is decoded at most once, when it is first needed. Reading the content of a malformed token
 * throws the `SyncProblem` `invalid_request`.
 */
export class ClientToken implements TokenContent {
  readonly #texts: readonly string[];
  #content: TokenContent | "malformed" | undefined;

  /** @param texts the encoded token. Several tokens are joined. */
  constructor(...texts: readonly string[]) {
    this.#texts = texts;
  }

  get isWellFormed(): boolean {
    return this.#decode() !== "malformed";
  }

  get rows(): readonly TokenRow[] {
    return this.#expectContent().rows;
  }

  get marks(): readonly ServerUuid[] {
    return this.#expectContent().marks;
  }

  /** The estimated memory usage. */
  get bytes(): number {
    return this.#texts.reduce((sum, { length }) => sum + CHARACTER_BYTES * length, 0);
  }

  #decode(): TokenContent | "malformed" {
    this.#content ??= decodeContent(this.#texts);
    return this.#content;
  }

  #expectContent(): TokenContent {
    const content = this.#decode();
    if (content !== "malformed") return content;
    throw new SyncProblem("invalid_request", "Invalid sync request. A token is malformed.");
  }
}

export const encodeContent = ({ marks, rows }: TokenContent): string =>
  tokenOfRows([...rows, ...marks.map((server) => ({ server, seen: 0 }))]);

const decodeContent = (texts: readonly string[]): TokenContent | "malformed" => {
  try {
    const all = texts.flatMap((text) => decodeToken(text));
    const marks = [...new Set(all.filter(({ seen }) => seen === 0).map(({ server }) => server))];
    return marks.length > MARKS_MAX ? "malformed" : { rows: all.filter(({ seen }) => seen > 0), marks };
  } catch {
    return "malformed";
  }
};
