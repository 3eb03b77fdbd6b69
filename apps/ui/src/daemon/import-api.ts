import type { UploadReport } from "@concordat/import";
import type { ImportSummary, UndoAnswer } from "@concordat/import/write";
import { givenChoices, type ImportChoices } from "../model/data/import-choices.js";
import { rethrowWriteError } from "./daemon-problem.js";
import { json, post, write } from "./request.js";

/** A file that has been read into memory, so that the import and its preview use the same bytes. */
export interface Upload {
  readonly name: string;
  readonly bytes: Blob;
  /** The edition that was imported last. */
  readonly previous?: Upload | undefined;
}

/** The server's upload size limit. */
export const UPLOAD_BYTES_MAX = 64 * 1024 * 1024;

export const planImport = (upload: Upload, choices: ImportChoices, signal?: AbortSignal): Promise<UploadReport> =>
  send(upload, [...choices, ["dry-run", "true"]], signal ?? null);

export const runImport = (upload: Upload, choices: ImportChoices): Promise<UploadReport> =>
  send(upload, choices, null).catch(rethrowWriteError);

export const listImports = (signal: AbortSignal): Promise<readonly ImportSummary[]> => json("api/imports", { signal });

export const undoImport = (id: string): Promise<UndoAnswer> => write(`api/imports/${id}/undo`, post());

const send = (upload: Upload, choices: ImportChoices, signal: AbortSignal | null): Promise<UploadReport> => {
  const { name, bytes, previous } = upload;
  const query = new URLSearchParams([["name", name], ...givenChoices(choices).map((choice) => [...choice])]);
  if (previous) {
    query.set("previous", previous.name);
    query.set("previous-bytes", String(previous.bytes.size));
  }
  const body = previous ? new Blob([previous.bytes, bytes]) : bytes;
  return json(`api/imports?${query}`, { method: "POST", body, signal });
};
