import { createApi, setActor } from "@concordat/http-api";
import { statusJson } from "@concordat/http-api/json";
import { replicaTarget } from "@concordat/import";
import type { Replica } from "@concordat/replica";
import { userName } from "@concordat/system";
import { capabilitiesOf } from "./ui-capabilities.js";
import type { UiSource } from "./ui-source.js";
import { VERSION } from "./version.js";

export interface ReplicaSourceOptions {
  /** The name that the web UI shows for the replica, such as its data directory. */
  readonly name: string;
  readonly isReadOnly: boolean;
}

/** Creates a web UI source for a replica in this process. The UI then omits the features that need a daemon. */
export const replicaSource = (replica: Replica, { name, isReadOnly }: ReplicaSourceOptions): UiSource => {
  const api = createApi({ access: "unchecked", replica, version: VERSION });
  const actor = `ui ${userName()}`;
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
        can: capabilitiesOf(status, isReadOnly),
        findings: [],
        commandSuffix: "",
        replicaName: name,
        ...(isReadOnly && { isReadOnly }),
      };
    },
    data: async (request) => {
      setActor(request, actor);
      return api.fetch(request);
    },
    importTarget: replicaTarget(replica),
    isReadOnly,
  };
};
