import type { Overview } from "@concordat/cli";
import type { MemberJson, NodePartnerJson, NodeStatus } from "@concordat/daemon";
import type { PeerJson } from "@concordat/http-api/json";

/** Returns the status of a node without partners. `more` overrides fields. */
export const statusAnswer = (more: Partial<NodeStatus> = {}): NodeStatus => ({
  verdict: "Running without partners, holding 0 entries.",
  health: "ok",
  version: "0.1.0",
  domainUuid: "d0000000-0000-4000-8000-000000000000",
  serverUuid: "50000000-0000-4000-8000-000000000001",
  readOnly: false,
  origin: "repl://a.example:8444",
  startedAt: "2026-11-27T12:00:00.000Z",
  totals: { liveEntries: 0, tombstones: 0, recordBytes: 0 },
  partners: [],
  servers: 1,
  ruv: {},
  refusedConnections: [],
  ...more,
});

/** Returns the status of a partner that is in sync. `more` overrides fields. */
export const partnerAnswer = (origin: string, more: Partial<NodePartnerJson> = {}): NodePartnerJson => ({
  origin,
  type: "mutual-pull",
  direction: "both",
  state: "in-sync",
  message: `In sync with ${origin} as of the last pull.`,
  connected: true,
  certificates: [],
  entriesApplied: 0,
  bytesReceived: 0,
  failures: 0,
  pulls: 0,
  failuresTotal: 0,
  ...more,
});

/** Returns the details that a partner running the same version reports about itself. */
export const peerAnswer = (serverUuid: string): PeerJson => ({
  serverUuid,
  domainUuid: "d0000000-0000-4000-8000-000000000000",
  software: "concordat/0.1.0",
  clockAheadSeconds: 0,
  saidAt: "2026-11-27T12:00:00.000000Z",
});

/** Returns a member that accepts writes. `more` overrides fields. */
export const memberAnswer = (origin: string, more: Partial<MemberJson> = {}): MemberJson => ({
  id: origin,
  origin,
  role: "writer",
  isSelf: false,
  certificates: [],
  ...more,
});

/** Returns a site that holds the shared area and its own area. `more` overrides fields. */
export const siteAnswer = (name: string, more: Partial<MemberJson> = {}): MemberJson =>
  memberAnswer(name, { role: "reader", site: { attribute: "area", reads: ["all", name], writes: [name] }, ...more });

/** Returns the overview of a node whose cluster has the given other members and partners. */
export const overviewAnswer = (members: readonly MemberJson[], partners: readonly NodePartnerJson[]): Overview => ({
  at: "2026-11-27T12:00:00.000Z",
  status: statusAnswer({ partners }),
  findings: [],
  members: { members, waiting: [], recoveries: [], isInUseElsewhere: false },
  commandSuffix: "",
});
