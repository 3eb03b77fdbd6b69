import type { SyncResponse } from "@concordat/client/protocol";
import type { EncodedPartChange } from "./part.js";

/** Responses below this size are sent in one piece, and are not worth compressing. */
const CHUNK_CHARACTERS = 32_768;

export interface EncodedResponse extends Omit<SyncResponse, "parts"> {
  readonly parts: readonly EncodedPartChange[];
}

/**
 * Builds the HTTP response. A large response is streamed, so that many clients can download the same part without the
 * server copying it for each client.
 */
export const encodeResponse = (response: EncodedResponse, request: Request): Response => {
  const headers = new Headers({ "content-type": "application/json", "cache-control": "no-store" });
  const chunks = chunksOf(response);
  const first = chunks.next();
  if (first.done) return new Response(first.value, { headers });
  const encoder = new TextEncoder();
  const body = new ReadableStream<Uint8Array>({
    start: (controller) => controller.enqueue(encoder.encode(first.value)),
    pull: (controller) => {
      const { done, value } = chunks.next();
      controller.enqueue(encoder.encode(value));
      if (done) controller.close();
    },
  });
  if (!/\bgzip\b(?!\s*;\s*q=0(\.0*)?\s*(,|$))/.test(request.headers.get("accept-encoding") ?? ""))
    return new Response(body, { headers });
  headers.set("content-encoding", "gzip");
  return new Response(body.pipeThrough(new CompressionStream("gzip")), { headers });
};

/** Yields the JSON of a response in chunks, and returns the last chunk. */
function* chunksOf({ parts, ...rest }: EncodedResponse): Generator<string, string> {
  const opened = (members: object, list: string): string => `${JSON.stringify(members).slice(0, -1)},"${list}":[`;
  let chunk = opened(rest, "parts");
  for (const [partAt, { entries, ...part }] of parts.entries()) {
    chunk += (partAt > 0 ? "," : "") + opened(part, "entries");
    for (const [at, entry] of entries.entries()) {
      chunk += at > 0 ? `,${entry}` : entry;
      if (chunk.length < CHUNK_CHARACTERS) continue;
      yield chunk;
      chunk = "";
    }
    chunk += "]}";
  }
  return `${chunk}]}`;
}
