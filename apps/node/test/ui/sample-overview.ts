import type { Overview, ShownWay } from "@concordat/cli";
import type { MemberJson, NodePartnerJson } from "@concordat/daemon";

const AT = "2026-01-02T12:00:00.000000Z";
const A_WHILE_AGO = "2026-01-02T11:57:00.000000Z";
const SERVER = "50000000-0000-4000-8000-000000000001";
const DOMAIN = "d0000000-0000-4000-8000-000000000001";

const certificate = (digit: string) => ({
  fingerprintSha256: Array(32).fill(`${digit}7`).join(":"),
  notBefore: "2025-01-02T12:00:00.000Z",
  notAfter: "2029-01-02T12:00:00.000Z",
});

const away = (name: string): NodePartnerJson => ({
  origin: `repl://${name}.example:8444`,
  type: "mutual-pull",
  direction: "both",
  state: "unreachable",
  message: `cannot reach ${name}.example:8444 (ECONNREFUSED): check that the partner runs`,
  remedy: `see that repl://${name}.example:8444 runs, and that its bindaddress and the firewall let this node in`,
  connected: false,
  lastPullAt: A_WHILE_AGO,
  entriesApplied: 1_204,
  bytesReceived: 3_400_000,
  failures: 12,
  pulls: 40,
  failuresTotal: 12,
  certificates: [certificate("A")],
});

const PRESENT: NodePartnerJson = {
  ...away("node-of-the-branch-office-in-berlin"),
  state: "in-sync",
  message: "In sync as of the last pull.",
  connected: true,
  lag: { seconds: 0, secondsMax: 0, changes: 0 },
  behindBy: { seconds: 0, changes: 0 },
  lastSuppliedAt: A_WHILE_AGO,
};

const AWAY = ["node-b", "node-c", "node-d", "node-e", "node-f"].map(away);

const REFRESH = "concordat refresh-replication-consumer --from";
const DECISION: readonly ShownWay[] = [
  {
    when: "decide which of the two is right; if it is the partner",
    steps: [{ command: `${REFRESH} repl://node-e.example:8444 -c /etc/concordat/server.toml` }],
  },
  {
    when: "if it is this node",
    steps: [{ on: "repl://node-e.example:8444", command: `${REFRESH} repl://node-a.example:8444` }],
  },
];

/** A fixed overview of a node with five unreachable partners and one partner with a long name. */
export const SAMPLE_OVERVIEW: Overview = {
  at: AT,
  commandSuffix: " -c /etc/concordat/server.toml",
  can: {
    shell: "posix",
    isDaemon: true,
    writeEntries: true,
    operate: true,
    invite: true,
    manageMembers: true,
    editSchema: true,
    downloadBackup: true,
    manageTokens: true,
  },
  status: {
    verdict: "Attention: repl://node-b.example:8444 is unreachable, and 4 more need attention; holding 2,408 entries.",
    health: "degraded",
    conditions: [],
    version: "1.0.0",
    domainUuid: DOMAIN,
    serverUuid: SERVER,
    readOnly: false,
    origin: "repl://node-a.example:8444",
    startedAt: "2026-01-01T12:00:00.000Z",
    totals: { liveEntries: 2_408, tombstones: 12, recordBytes: 6_800_000 },
    partners: [...AWAY, PRESENT],
    servers: 1,
    ruv: { [SERVER]: { seen: A_WHILE_AGO } },
    refusedConnections: [],
    certificate: certificate("0"),
  },
  findings: AWAY.map(({ origin, message, remedy = "" }) => ({
    code: "unreachable",
    about: origin,
    origin,
    message,
    meaning: "nothing comes from this partner; what is written here reaches it once it is back",
    degrades: true,
    remedy,
    ways: origin.includes("node-e") ? DECISION : [{ steps: [{ words: remedy }] }],
    page: "docs/errors/README.md#unreachable",
  })),
};

/** Returns the sample site with the given number. Every hundredth site is offline. */
const site = (number: number): MemberJson => ({
  id: number.toString(16).padStart(8, "0"),
  origin: `shop-${number}`,
  role: "reader",
  isSelf: false,
  certificates: [],
  site: { attribute: "area", reads: ["all", `region-${number % 7}`, `shop-${number}`], writes: [`shop-${number}`] },
  contact: {
    isOnline: number % 100 !== 0,
    lastSeenAt: A_WHILE_AGO,
    version: "1.0.0",
    writesWaitingAt: [],
    isOverdue: number === 700,
  },
});

/** The sample node as the hub of 1,000 sites. */
export const SAMPLE_FLEET: Overview = {
  ...SAMPLE_OVERVIEW,
  members: {
    members: Array.from({ length: 1_000 }, (_, index) => site(index + 1)),
    waiting: [],
    recoveries: [],
    isInUseElsewhere: false,
  },
};
