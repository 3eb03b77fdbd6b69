import type { SortKey } from "@concordat/replica";
import type { Comparison, Filter, FilterOperand, MetaField } from "./filter.js";
import { FilterError } from "./filter-error.js";

/** The maximum length of a filter, in UTF-16 code units. */
export const FILTER_CHARACTERS_MAX = 8_192;
/** The maximum nesting depth of parentheses and brackets. */
export const FILTER_DEPTH_MAX = 32;

/**
 * Parses a SCIM filter (RFC 7644, section 3.4.2.2). The grammar, from lowest to highest precedence, is:
 *
 *     or     = and *("or" and)
 *     and    = term *("and" term)
 *     term   = ["not"] "(" or ")" / path "pr" / path operator operand / path "[" or "]" / meta operator string
 *     meta   = "@uuid" / "@createdAt" / "@modifiedAt"
 *     path   = attribute name, with dots into maps; in double quotes unless it has only letters, digits and _ $ . : -
 *
 * Operators and keywords are case-insensitive, but attribute names are case-sensitive. Operands are JSON values.
 *
 * @throws FilterError if the filter is invalid
 */
export const parseFilter = (text: string): Filter => {
  if (text.length > FILTER_CHARACTERS_MAX) {
    throw new FilterError(`the filter is longer than ${FILTER_CHARACTERS_MAX} characters`, FILTER_CHARACTERS_MAX + 1);
  }
  const parser = new FilterParser(text);
  const filter = parser.disjunction(0);
  parser.end();
  return filter;
};

/**
 * Parses a list of sort keys, such as `shop,-"unit price",-@createdAt`. Names are written as in a filter.
 *
 * @throws FilterError if the list is invalid
 * @internal
 */
export const parseSortKeys = (text: string): SortKey[] => new FilterParser(text).sortKeys();

const META = /@(uuid|createdAt|modifiedAt)(?![\p{L}\p{M}\p{N}_$.:-])/uy;
const MINUS = /-/y;
const COMMA = /\s*,/y;
const BRACKET = /\s*(?=\[)/y;
const SPACE = /\s*/y;
const NAME = /[\p{L}\p{N}_$][\p{L}\p{M}\p{N}_$.:-]*/uy;
const WORD = /[A-Za-z]+(?![\p{L}\p{M}\p{N}_$.:-])/uy;
const STRING = /"(?:[^"\\]|\\.)*"/y;
const NUMBER = /-?(?:0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?/y;
const NEGATION = /not\s*(?=\()/iy;

const COMPARISONS: ReadonlySet<string> = new Set<Comparison>(["eq", "ne", "co", "sw", "ew", "gt", "ge", "lt", "le"]);
const OPERATORS = `${[...COMPARISONS].join(", ")} or pr`;
const LITERALS: Readonly<Record<string, boolean | null>> = { true: true, false: false, null: null };

class FilterParser {
  readonly #text: string;
  #offset = 0;

  constructor(text: string) {
    this.#text = text;
  }

  disjunction(depth: number): Filter {
    return this.#chain("or", () => this.#chain("and", () => this.#term(depth)));
  }

  end(): void {
    this.#take(SPACE);
    if (this.#offset < this.#text.length) throw this.#error('expected "and", "or" or the end of the filter');
  }

  sortKeys(): SortKey[] {
    const keys: SortKey[] = [];
    do {
      this.#take(SPACE);
      const direction = this.#take(MINUS) ? "desc" : "asc";
      const meta = this.#meta();
      keys.push(meta ? { meta, direction } : { attribute: this.#path("an attribute name"), direction });
    } while (this.#take(COMMA));
    this.#take(SPACE);
    if (this.#offset < this.#text.length) throw this.#error('expected "," or the end of the list');
    return keys;
  }

  #chain(kind: "and" | "or", next: () => Filter): Filter {
    const first = next();
    const filters = [first];
    while (this.#takeWord(kind)) filters.push(next());
    return filters.length === 1 ? first : { kind, filters };
  }

  #term(depth: number): Filter {
    this.#take(SPACE);
    if (this.#take(NEGATION)) return { kind: "not", filter: this.#group(depth + 1) };
    if (this.#text[this.#offset] === "(") return this.#group(depth + 1);
    const field = this.#meta();
    if (field) return this.#metaComparison(field);
    const path = this.#path('an attribute name, "not" or "("');
    if (this.#take(BRACKET)) return { kind: "reference", path, filter: this.#group(depth + 1, "]") };
    return this.#comparison(path);
  }

  #group(depth: number, end = ")"): Filter {
    if (depth > FILTER_DEPTH_MAX)
      throw this.#error(`parentheses can be nested at most ${FILTER_DEPTH_MAX} levels deep`);
    this.#offset += 1;
    const filter = this.disjunction(depth);
    this.#take(SPACE);
    if (this.#text[this.#offset] !== end) throw this.#error(`expected "and", "or" or "${end}"`);
    this.#offset += 1;
    return filter;
  }

  #meta(): MetaField | undefined {
    if (this.#text[this.#offset] !== "@") return undefined;
    const name = this.#take(META);
    if (name) return name[1] as MetaField;
    throw this.#error("expected @uuid, @createdAt, @modifiedAt, or an attribute name in double quotes");
  }

  #metaComparison(field: MetaField): Filter {
    this.#take(SPACE);
    const start = this.#offset;
    const operator = this.#take(WORD)?.[0].toLowerCase();
    if (!isComparison(operator) || operator === "co" || operator === "sw" || operator === "ew")
      throw this.#error("expected an operator: eq, ne, gt, ge, lt or le", start);
    this.#take(SPACE);
    const operandStart = this.#offset;
    const operand = this.#json();
    if (typeof operand !== "string") throw this.#error(`@${field} requires a string`, operandStart);
    return { kind: "meta", field, operator, operand };
  }

  #comparison(path: string): Filter {
    this.#take(SPACE);
    const start = this.#offset;
    const operator = this.#take(WORD)?.[0].toLowerCase();
    if (operator === "pr") return { kind: "present", path };
    if (!isComparison(operator)) throw this.#error(`expected an operator: ${OPERATORS}`, start);
    return { kind: "compare", path, operator, operand: this.#operand(operator) };
  }

  #path(expected: string): string {
    const start = this.#offset;
    const quoted = this.#take(STRING);
    if (quoted) return this.#unquote(quoted[0], start);
    const name = this.#take(NAME);
    if (name) return name[0];
    throw this.#error(`expected ${expected}`);
  }

  #operand(operator: Comparison): FilterOperand {
    this.#take(SPACE);
    const start = this.#offset;
    const operand = this.#json();
    const needsString = operator === "co" || operator === "sw" || operator === "ew";
    if (needsString && typeof operand !== "string") throw this.#error(`${operator} requires a string`, start);
    const needsOrder = operator === "gt" || operator === "ge" || operator === "lt" || operator === "le";
    if (needsOrder && (operand === null || typeof operand === "boolean")) {
      throw this.#error(`${operator} requires a string or a number`, start);
    }
    return operand;
  }

  #json(): FilterOperand {
    const start = this.#offset;
    const quoted = this.#take(STRING);
    if (quoted) return this.#unquote(quoted[0], start);
    const number = this.#take(NUMBER);
    if (number) return this.#number(number, start);
    const word = this.#take(WORD)?.[0] ?? "";
    if (Object.hasOwn(LITERALS, word)) return LITERALS[word] as boolean | null;
    throw this.#error("expected a value: a string in double quotes, a number, true, false or null", start);
  }

  #unquote(literal: string, start: number): string {
    try {
      return JSON.parse(literal) as string;
    } catch {
      throw this.#error("expected a valid JSON string", start);
    }
  }

  #number([literal, fraction, exponent]: RegExpExecArray, start: number): number | bigint {
    const value = Number(literal);
    if (!Number.isFinite(value)) throw this.#error("the number is too large", start);
    const isInteger = fraction === undefined && exponent === undefined;
    return isInteger && !Number.isSafeInteger(value) ? BigInt(literal) : value;
  }

  #takeWord(word: string): boolean {
    const start = this.#offset;
    this.#take(SPACE);
    if (this.#take(WORD)?.[0].toLowerCase() === word) return true;
    this.#offset = start;
    return false;
  }

  #take(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#offset;
    const match = pattern.exec(this.#text);
    if (match === null) return undefined;
    this.#offset = pattern.lastIndex;
    return match;
  }

  #error(message: string, offset = this.#offset): FilterError {
    const found = this.#text.slice(offset, offset + 20);
    return new FilterError(`${message}, found ${found === "" ? "the end" : JSON.stringify(found)}`, offset + 1);
  }
}

const isComparison = (word: string | undefined): word is Comparison => word !== undefined && COMPARISONS.has(word);
