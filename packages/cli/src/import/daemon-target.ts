import type { SchemaJson } from "@concordat/http-api/json";
import { type ImportTarget, rulesOfAll, type SendOptions } from "@concordat/import";
import type { ImportSummary } from "@concordat/import/write";
import type { DaemonClient } from "../client/daemon-client.js";

/** Returns the import target for a running node. */
export const daemonTarget = (daemon: DaemonClient): ImportTarget => {
  const post: SendOptions["post"] = (route, body) =>
    daemon.json({ method: "POST", path: `/v1/admin/imports/${route}`, body });
  return {
    schema: async () => rulesOfAll(await daemon.json<SchemaJson>({ method: "GET", path: "/v1/schema" })),
    imports: () => daemon.json({ method: "GET", path: "/v1/admin/imports" }),
    textsAmong: (names, kind) => post(kind === undefined ? "texts" : `texts?kind=${encodeURIComponent(kind)}`, names),
    sender: async () => post,
    end: async (id, print) => {
      await post(`${id}/end?print=${print}`, undefined);
    },
    endUnchanged: (imported) => postUnchanged(post, imported),
    undo: (id) => post(`${id}/undo`, undefined),
  };
};

/** Reports an import that wrote nothing. */
export const postUnchanged = async (
  post: SendOptions["post"],
  { file, kind, print }: Pick<ImportSummary, "file" | "kind" | "print">,
): Promise<void> => {
  await post(`unchanged?${new URLSearchParams({ file, ...(kind && { kind }), ...(print && { print }) })}`, undefined);
};
