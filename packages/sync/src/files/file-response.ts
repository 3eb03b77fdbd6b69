import { FILE_LABEL_LENGTH_MAX, OPAQUE_TYPE, servedTypeOf } from "@concordat/client/internal";
import type { StoredFile } from "@concordat/replica/portable/internal";
import { descriptorOf } from "../request/delivered-values.js";

export interface FileResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
}

/** Answers a `GET`, with support for an ETag and for one range. A browser never runs a script from the response. */
export const fileResponse = (file: StoredFile, asked: Headers): FileResponse => {
  const { name, sha256, size } = descriptorOf(file);
  const [etag, type] = [`"${sha256}"`, servedTypeOf(file.type)];
  const always = {
    etag,
    "content-type": type,
    "content-disposition": `${type === OPAQUE_TYPE ? "attachment" : "inline"}; filename*=UTF-8''${percentEncoded(name)}`,
    "content-security-policy": "sandbox",
    "x-content-type-options": "nosniff",
    "cache-control": "private, no-cache",
    "accept-ranges": "bytes",
  };
  if (asked.get("if-none-match")?.includes(etag)) return { status: 304, headers: always };
  const [, from, to] = /^bytes=(\d*)-(\d*)$/.exec(asked.get("range") ?? "") ?? [];
  if (!(from || to) || (asked.get("if-range") ?? etag) !== etag)
    return { status: 200, headers: { ...always, "content-length": `${size}` }, body: file.bytes };
  const start = from ? Number(from) : Math.max(size - Number(to), 0);
  const end = from && to ? Math.min(Number(to) + 1, size) : size;
  if (start >= end) return { status: 416, headers: { ...always, "content-range": `bytes */${size}` } };
  const range = { "content-range": `bytes ${start}-${end - 1}/${size}`, "content-length": `${end - start}` };
  return { status: 206, headers: { ...always, ...range }, body: file.bytes.subarray(start, end) };
};

/** Encodes a name for a header (RFC 8187). A node can store a name of any length, so only its end is kept. */
const percentEncoded = (name: string): string =>
  name
    .slice(-FILE_LABEL_LENGTH_MAX)
    .replace(/[^\w.-]+/g, (run) => Buffer.from(run).toString("hex").replace(/../g, "%$&"));
