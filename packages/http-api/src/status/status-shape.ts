import { listOf, shape, textOf, timeShape, uuidShape } from "@concordat/json";
import type { LinkState, PartnerType } from "@concordat/replica";
import * as v from "valibot";
import { conditionShape, remediesShape } from "../health/condition-shape.js";

const count = v.pipe(v.number(), v.integer(), v.minValue(0));
const seconds = v.pipe(v.number(), v.minValue(0));
const optional = v.exactOptional;

const origins = listOf(v.string());

export const lagShape = shape({
  seconds: v.pipe(seconds, v.description("The age of the oldest change known to be missing; 0 if there is none.")),
  secondsMax: optional(
    v.pipe(seconds, v.description("The partner has had any other missing changes for at most this long.")),
  ),
  changes: optional(v.pipe(count, v.description("The most entries that are still to come."))),
});

export const catchingUpShape = shape({
  entries: count,
  entriesEstimate: count,
  bytes: count,
  bytesEstimate: count,
  secondsLeft: optional(seconds),
});

export const peerShape = shape({
  serverUuid: uuidShape,
  domainUuid: uuidShape,
  software: v.string(),
  clockAheadSeconds: v.pipe(v.number(), v.description("Negative if its clock is behind this node's.")),
  saidAt: timeShape,
  serversMax: optional(
    v.pipe(count, v.description("The most servers in a domain that the partner's version supports.")),
  ),
  rules: optional(
    v.pipe(
      v.record(v.string(), listOf(v.string())),
      v.readonly(),
      v.description("By attribute, the partner's rules, such as `unique` and `merge=set`."),
    ),
  ),
});

export const certificateShape = shape({
  fingerprintSha256: v.string(),
  notBefore: timeShape,
  notAfter: timeShape,
});

const areas = {
  attribute: v.pipe(v.string(), v.description("The attribute whose text is the area of an entry.")),
  reads: listOf(v.string()),
  writes: listOf(v.string()),
  gives: optional(
    v.pipe(listOf(v.string()), v.description("The other areas that the site may move entries to. Absent means any.")),
  ),
};

const siteShape = shape({
  ...areas,
  follows: v.pipe(v.string(), v.description("The origin of the whole node whose copy it holds.")),
  leftOut: optional(
    v.pipe(
      shape({ message: v.string(), since: timeShape, discardedAt: optional(timeShape) }),
      v.description("Writes that this whole node does not take."),
    ),
  ),
});

const partnerEntries = {
  origin: v.string(),
  type: v.picklist(["mutual-pull", "pull", "allow-pull"] satisfies PartnerType[]),
  site: optional(v.pipe(shape(areas), v.description("Only if the partner is a site."))),
  direction: v.pipe(
    v.picklist(["both", "pull", "supply"]),
    v.description("The direction of changes on this link: `pull` is to this node."),
  ),
  state: v.pipe(textOf<LinkState>(), v.description("docs/guides/monitoring.md tells what each means.")),
  message: v.string(),
  remedy: optional(v.string()),
  remedies: optional(remediesShape),
  connected: v.boolean(),
  lastAttemptAt: optional(timeShape),
  lastPullAt: optional(timeShape),
  lastSuppliedAt: optional(timeShape),
  pausedSince: optional(timeShape),
  lag: optional(lagShape),
  behindBy: optional(
    shape({
      seconds: v.pipe(
        seconds,
        v.description("The age of the oldest change that the partner has not acknowledged; 0 if there is none."),
      ),
      changes: v.pipe(count, v.description("The most entries that changed here since.")),
    }),
  ),
  acknowledged: optional(
    v.pipe(
      v.record(v.string(), timeShape),
      v.readonly(),
      v.description("By server uuid: the time up to which the partner has acknowledged changes."),
    ),
  ),
  catchingUp: optional(catchingUpShape),
  forcedRefreshAt: optional(
    v.pipe(
      timeShape,
      v.description(
        "After this time, the partner may have purged deletions that this node has not seen. Each pull postpones it.",
      ),
    ),
  ),
  peer: optional(peerShape),
  entriesApplied: count,
  bytesReceived: count,
  failures: v.pipe(count, v.description("Failed attempts since the last success.")),
  pulls: count,
  failuresTotal: count,
};

export const partnerShape = shape(partnerEntries);

export const learnedCertificateShape = shape({
  fingerprintSha256: v.string(),
  signedBy: v.string(),
  learnedAt: timeShape,
  inUseSince: optional(timeShape),
});

export const nodePartnerShape = shape({
  ...partnerEntries,
  certificates: v.pipe(
    listOf(certificateShape),
    v.description(
      "The certificates that the partner may show: pinned ones, and those announced with a pinned one's signature.",
    ),
  ),
  learnedCertificates: optional(listOf(learnedCertificateShape)),
});

export const refreshShape = shape({
  origin: v.string(),
  entries: count,
  entriesEstimate: count,
  bytes: count,
  bytesEstimate: count,
});

const ruvRowShape = shape({ seen: timeShape, purged: optional(timeShape) });

const statusEntries = {
  verdict: v.pipe(v.string(), v.description("One sentence.")),
  health: v.picklist(["ok", "degraded"]),
  conditions: optional(v.pipe(listOf(conditionShape), v.description("All conditions, worst first."))),
  version: v.string(),
  domainUuid: uuidShape,
  serverUuid: uuidShape,
  readOnly: v.pipe(v.boolean(), v.description("Whether local writes are refused with `read_only`.")),
  totals: shape({ liveEntries: count, tombstones: count, recordBytes: count }),
  site: optional(v.pipe(siteShape, v.description("Only if this node is a site, which holds some areas of the data."))),
  refresh: optional(refreshShape),
  servers: v.pipe(
    count,
    v.description("The number of servers that the domain has had. Each incarnation of a node counts."),
  ),
  ruv: v.pipe(
    v.record(v.string(), ruvRowShape),
    v.readonly(),
    v.description(
      "By server uuid: up to when its changes are here, and purged here. Beyond 1,000 servers, only those that wrote last.",
    ),
  ),
};

/** The status of a replica. */
export const statusShape = shape({ ...statusEntries, partners: listOf(partnerShape) });

export const renewalShape = shape({
  successorFingerprintSha256: v.string(),
  having: origins,
  waitingFor: origins,
  until: timeShape,
});

export const refusedConnectionShape = shape({
  code: v.string(),
  message: v.string(),
  from: v.string(),
  partner: optional(v.string()),
  count,
  firstAt: timeShape,
  lastAt: timeShape,
});

const backupsShape = shape({
  directory: v.string(),
  everySeconds: v.number(),
  lastAt: v.pipe(timeShape, v.description("Of the last whole backup; 1970-01-01T00:00:00.000Z if there is none.")),
});

/** The response of `GET /v1/status`, which is the replica's status plus the daemon's additions. */
export const nodeStatusShape = shape({
  ...statusEntries,
  partners: listOf(nodePartnerShape),
  origin: optional(v.string()),
  startedAt: timeShape,
  certificate: optional(certificateShape),
  apiCertificate: optional(v.pipe(certificateShape, v.description("Of the data API over TCP."))),
  backups: optional(v.pipe(backupsShape, v.description("Those that the node makes by itself."))),
  renewal: optional(renewalShape),
  learnedCertificatesFile: optional(v.string()),
  discardedFiles: optional(
    v.pipe(
      listOf(v.string()),
      v.description("Files of entries that a refresh or a restore discarded, for `concordat import`."),
    ),
  ),
  refusedConnections: v.pipe(listOf(refusedConnectionShape), v.description("Latest first.")),
});
