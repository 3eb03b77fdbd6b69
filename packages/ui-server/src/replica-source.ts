import { createApi } from "@concordat/http-api";
import { statusJson } from "@concordat/http-api/json";
import type { Replica } from "@concordat/replica";
import type { UiSource } from "./ui-source.js";
import { VERSION } from "./version.js";

export interface ReplicaSourceOptions {
  /** What the page calls it, such as the folder of its data. */
  readonly name: string;
  readonly isReadOnly: boolean;
}

/** A replica in this process, without the page of a node. */
export const replicaSource = (replica: Replica, { name, isReadOnly }: ReplicaSourceOptions): UiSource => {
  const api = createApi({ replica, version: VERSION });
  const startedAt = new Date().toISOString();
  return {
    overview: async (nowMs) => {
      const { partners, ...status } = statusJson(replica.status(), VERSION);
      return {
        at: new Date(nowMs).toISOString(),
        status: {
          ...status,
          startedAt,
          partners: partners.map((partner) => ({ ...partner, certificates: [] })),
          refusedConnections: [],
        },
        findings: [],
        commandSuffix: "",
        replicaName: name,
        ...(isReadOnly && { isReadOnly }),
      };
    },
    data: async (request) => api.fetch(request),
    isReadOnly,
  };
};
