import { TextError } from "@concordat/config";
import type { Uuid } from "@concordat/crdt";
import type { DecimalSign } from "@concordat/import";
import { jsonRow, planBytes, presentMembers, rowsOf, unpacked } from "@concordat/import";

/** @deprecated Kept for code that was written against older releases. */
export interface ImportText {
  readonly line: number;
  readonly columnsBefore: number;
  readonly text: string | undefined;
  readonly fault?: string | undefined;
  readonly key: string;
  readonly lineBytes: Uint8Array | undefined;
  readonly wholeLineBytes?: Uint8Array;
  readonly bytesRead: number;
}

/** @deprecated Kept for code that was written against older releases. */
export interface CsvOptions {
  readonly text: ReadonlySet<string>;
  readonly decimal?: DecimalSign | undefined;
  readonly onEnd: (notes: readonly string[]) => void;
}

/** @deprecated Kept for code that was written against older releases. */
export type ImportLine =
  | {
      readonly kind: "operation";
      readonly json: string;
      readonly uuid: Uuid | undefined;
      readonly hasUnread: boolean;
      readonly hasHidden: boolean;
    }
  | { readonly kind: "empty" }
  | { readonly kind: "bad"; readonly message: string; readonly linesBefore?: number };

/** @deprecated Use `planBytes` and `rowsOf`. */
export async function* importTexts(chunks: AsyncIterable<Uint8Array>, csv?: CsvOptions): AsyncGenerator<ImportText> {
  const options = { bare: false, text: [...(csv?.text ?? [])], decimal: csv?.decimal };
  const { plan, text } = await planBytes(unpacked(chunks), options, {});
  const place = { columnsBefore: 0, lineBytes: undefined, bytesRead: 0 };
  try {
    for await (const { line, uuid, attributes } of rowsOf(text, plan))
      yield {
        ...place,
        line,
        key: String(line),
        text: JSON.stringify({ uuid, attributes: presentMembers(attributes) }),
      };
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    yield { ...place, line: error.line, key: String(error.line), text: "", fault: error.message };
  }
}

/** @deprecated Use `rowsOf`. */
export const parseImportLine = (
  text: string | undefined,
  uuidOfLine?: () => string,
  columnsBefore = 0,
  isBare = false,
): ImportLine => {
  if (text === undefined) return { kind: "bad", message: "is not valid UTF-8" };
  if (text.trim() === "") return { kind: "empty" };
  try {
    const row = jsonRow(text, { kind: "json", layout: "lines", rows: [], isBare }, 1, columnsBefore);
    const { uuid, attributes, hiddenValues, hasUnread = false } = row;
    const known = uuid ?? uuidOfLine?.();
    const json = JSON.stringify({ op: known ? "put" : "create", uuid: known, attributes, hiddenValues });
    return { kind: "operation", json, uuid, hasUnread, hasHidden: hiddenValues !== undefined };
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    return { kind: "bad", message: error.message, linesBefore: error.line - 1 };
  }
};
