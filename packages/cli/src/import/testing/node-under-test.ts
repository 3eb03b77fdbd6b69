import { randomUUID } from "node:crypto";
import type { Uuid } from "@concordat/crdt";
import { importRoutes } from "@concordat/daemon/testing";
import { entryLines } from "@concordat/http-api/json";
import { type ApiUnderTest, openApi } from "@concordat/http-api/testing";
import type { Schema, SentRows } from "@concordat/import";
import { type OpenOptions, planBytes, rowsOf, type SendOptions, sendRows, unpacked } from "@concordat/import";
import type { ImportRequest, ImportSummary, UndoAnswer } from "@concordat/import/write";
import type { Replica, Schema as ReplicaSchema } from "@concordat/replica";

/** An in-process node that accepts imports, for tests. */
export interface NodeUnderTest extends Pick<ApiUnderTest, "send"> {
  readonly replica: Replica;
  import(
    bytes: Uint8Array,
    options?: OpenOptions & Partial<Pick<ImportRequest, "file" | "id" | "replaces" | "isPlan">>,
  ): Promise<SentRows>;
  imports(): Promise<readonly ImportSummary[]>;
  undo(id: Uuid): Promise<UndoAnswer>;
  exported(): Promise<string>;
}

export const nodeUnderTest = async (schema: ReplicaSchema = {}): Promise<NodeUnderTest> => {
  const { replica, send } = await openApi({ attributes: schema });
  const app = importRoutes(replica).onError((error) => new Response(error.message, { status: 400 }));
  const request = async <T>(method: string, path: string, body?: string): Promise<T> => {
    const answer = await app.request(path, { method, ...(body !== undefined && { body }) });
    if (!answer.ok) throw new Error(await answer.text());
    return (await answer.json()) as T;
  };
  const post: SendOptions["post"] = (route, body) =>
    request("POST", `/imports/${route}`, typeof body === "string" ? body : JSON.stringify(body));
  return {
    replica,
    send,
    import: async (bytes, { file = "list", id = ID, replaces, isPlan, ...options } = {}) => {
      const source = unpacked(ReadableStream.from([bytes]));
      const { plan, text, request } = await planBytes(source, options, schema as unknown as Schema);
      return sendRows(rowsOf(text, plan), {
        request: { ...request, id, attempt: randomUUID(), file, replaces, isPlan },
        post,
      });
    },
    imports: () => request("GET", "/imports"),
    undo: (id) => request("POST", `/imports/${id}/undo`),
    exported: async () => {
      const chunks: Uint8Array[] = [];
      for await (const chunk of await entryLines(replica, undefined)) chunks.push(chunk);
      return Buffer.concat(chunks).toString();
    },
  };
};

export const ID = "0190f6e4-7d2a-7c3e-9f00-3a5b8c1d2e4f" as Uuid;
