import { Readable } from "node:stream";
import { shownEncoding, strictTexts, TextError } from "@concordat/config";
import type { ImportRequest } from "../write/import-request.js";
import { fileRefusal } from "./file-refusal.js";
import { expectText } from "./foreign-format.js";
import type { ImportOptions, Schema } from "./import-options.js";
import { headOf, openBytes, sizeOf, unpacked } from "./open-bytes.js";
import { type ImportPlan, planImport, rowsOf } from "./plan.js";
import type { Row } from "./row.js";
import { columnCalled } from "./table-plan.js";

export interface PlannedBytes {
  readonly plan: ImportPlan;
  readonly encoding: string;
  /** The columns that options name, as the daemon knows them. */
  readonly request: Pick<ImportRequest, "key" | "texts">;
  readonly text: AsyncGenerator<string>;
}

/** A file with its plan, of which nothing has been imported yet. */
export interface OpenedImport extends PlannedBytes {
  /** Has no total for a pipe. */
  progress(): { readonly bytes: number | undefined; readonly bytesTotal: number | undefined };
  /** The rows of `text`, to look at them first. Of a long pipe, they end with a `TextError` in no line. */
  rowsBefore(): AsyncIterable<Row>;
}

export interface OpenOptions extends ImportOptions {
  readonly encoding?: string | undefined;
  readonly key?: string | false | undefined;
  /** Which of these columns have texts here: they keep that type. */
  readonly textsAmong?: (names: readonly string[]) => Promise<readonly string[]>;
}

/** The number of bytes from which a plan is made. */
const HEAD_BYTES = 256 * 1024;
/** So much of a pipe can be read twice. */
const HELD_BYTES_MAX = 64 * 1024 * 1024;

/** Reads enough of a file to say how it is taken. Throws a `CommandError` with what its author has to say first. */
export const openImport = async (file: string, options: OpenOptions, schema: Schema): Promise<OpenedImport> => {
  const bytesTotal = await sizeOf(file);
  const source = openBytes(file);
  const { first, isWhole, all } = await headOf(unpacked(source), bytesTotal === undefined ? HELD_BYTES_MAX : 0);
  const planned = await planBytes(all, options, schema).catch((error: unknown) => {
    throw fileRefusal(file, error);
  });
  async function* again(): AsyncGenerator<Uint8Array> {
    if (bytesTotal !== undefined) return yield* unpacked(openBytes(file));
    yield* first;
    if (!isWhole) throw new TextError("is not read yet", 0, "");
  }
  return {
    ...planned,
    progress: () => ({ bytes: source.bytesRead, bytesTotal }),
    rowsBefore: () => rowsOf(strictTexts(again(), planned.encoding), planned.plan),
  };
};

/** Makes a plan from the first bytes. @throws TextError, UnclearFile */
export const planBytes = async (
  bytes: AsyncIterable<Uint8Array>,
  options: OpenOptions,
  schema: Schema,
): Promise<PlannedBytes> => {
  const { first, isWhole, all } = await headOf(bytes, HEAD_BYTES);
  const start = Buffer.concat(first);
  expectText(start);
  const { encoding = shownEncoding(start), text = [], textsAmong } = options;
  const { value: head = "" } = await strictTexts(Readable.from([start]), encoding).next();
  let plan = planImport(head, isWhole, options, schema);
  const typed = plan.kind === "table" ? plan.columns.filter(({ type = "text" }) => type !== "text") : [];
  const texts = (typed.length > 0 && (await textsAmong?.(typed.map(({ name }) => name)))) || [];
  if (texts.length > 0) plan = planImport(head, isWhole, { ...options, text: [...text, ...texts] }, schema);
  const columns = plan.kind === "table" ? plan.columns : undefined;
  const attributeOf = (name: string, option?: string): readonly string[] => {
    const called =
      columns &&
      columnCalled(
        name,
        columns.map((one) => one.name),
        option,
      );
    return columns?.find((one) => one.name === called)?.path ?? [name];
  };
  const key = typeof options.key === "string" ? attributeOf(options.key, "--key").join(".") : undefined;
  const request = { key, texts: text.map((name) => attributeOf(name)[0] ?? name) };
  return { plan, encoding, request, text: strictTexts(all, encoding) };
};
