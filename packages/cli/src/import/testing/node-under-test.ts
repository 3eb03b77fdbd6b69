import type { Uuid } from "@concordat/crdt";
import { importRoutes } from "@concordat/daemon/testing";
import { entryLines } from "@concordat/http-api/json";
import { type ApiUnderTest, openApi } from "@concordat/http-api/testing";
import type { MatchOptions } from "@concordat/import";
import { type ImportRun, openEditions, runImport, undecidedRefusal } from "@concordat/import/internal";
import type { ImportSummary, UndoAnswer } from "@concordat/import/write";
import type { Replica, Schema } from "@concordat/replica";
import type { DaemonClient } from "../../client/daemon-client.js";
import { daemonTarget } from "../daemon-target.js";

/** An in-process node that accepts imports through the daemon's routes, for tests. */
export interface NodeUnderTest extends Pick<ApiUnderTest, "send"> {
  readonly replica: Replica;
  import(
    bytes: Uint8Array,
    options?: Omit<MatchOptions, "previous"> & { readonly previous?: Uint8Array; readonly dryRun?: boolean },
  ): Promise<Pick<ImportRun["sent"], "counts" | "examples"> & { readonly id: Uuid }>;
  imports(): Promise<readonly ImportSummary[]>;
  undo(id: Uuid): Promise<UndoAnswer>;
  exported(): Promise<string>;
}

export const nodeUnderTest = async (schema: Schema = {}): Promise<NodeUnderTest> => {
  const { replica, send } = await openApi({ attributes: schema });
  const routes = importRoutes(replica).onError((error) => Promise.reject(error));
  const json: DaemonClient["json"] = async ({ method, path, body }) => {
    const init = { method, body: JSON.stringify(body) };
    const [, adminPath] = path.split("/v1/admin");
    return (await (adminPath === undefined ? send(method, path) : routes.request(adminPath, init))).json() as never;
  };
  const target = daemonTarget({ json } as DaemonClient);
  return {
    replica,
    send,
    import: async (bytes, { previous, ...given } = {}) => {
      const options = { ...given, name: "list", file: "list", previous: previous && "previous" };
      const sources = { current: { name: "list", bytes }, previous: previous && { name: "previous", bytes: previous } };
      const { id, questions, sent } = await runImport(target, await openEditions(target, sources, options), options);
      if (questions.length > 0) throw undecidedRefusal("list", questions);
      return { counts: sent.counts, examples: sent.examples, id: id as Uuid };
    },
    imports: target.imports,
    undo: target.undo,
    exported: async () => {
      const chunks: Uint8Array[] = [];
      for await (const chunk of await entryLines(replica, undefined)) chunks.push(chunk);
      return Buffer.concat(chunks).toString();
    },
  };
};

export const ID = "0190f6e4-7d2a-7c3e-9f00-3a5b8c1d2e4f" as Uuid;
