import { createHash } from "node:crypto";
import {
  type AreaList,
  entriesWithoutArea,
  inviteNode,
  type JoinOutcome,
  type JoinProgress,
  joinTopology,
  listAreas,
} from "@concordat/cluster/node";
import { parseCallerName, parseOrigin } from "@concordat/config";
import { Problem } from "@concordat/http-api";
import type { SiteContactJson } from "@concordat/http-api/json";
import {
  type Areas,
  type Invitation,
  isRetiring,
  type MembershipService,
  type OwnRemoval,
  RETIRED_RIGHTS,
  type SeenMember,
} from "@concordat/membership";
import { siteTagOf } from "@concordat/protocol";
import type { Replica } from "@concordat/replica";
import { Hono } from "hono";
import * as v from "valibot";
import type { ScheduledBackups } from "../database/scheduled-backups.js";
import type { JobControl } from "./job-response.js";
import { asProblem } from "./membership-problem.js";
import { readBody } from "./read-body.js";
import { contactJson } from "./site-json.js";

/** The response of `GET /v1/admin/members`, and the output of `concordat members --json`. */
export interface MembersAnswer {
  /**
   * The members, in the order they joined. The list is empty until this node invites another node or joins a cluster.
   */
  readonly members: readonly MemberJson[];
  /** The names of the nodes that are waiting for approval, in the form that `members approve` accepts. */
  readonly waiting: readonly string[];
  /**
   * The member ID of each node in `waiting`, keyed by name. The ID changes if another machine requests the same name.
   */
  readonly waitingIds?: Readonly<Record<string, string>>;
  /** The nodes that were approved, and will join the next time they connect. */
  readonly approved?: readonly string[];
  /**
   * The members that made themselves administrators because no administrator was left. This node accepts them as
   * administrators once an operator runs `members approve`.
   */
  readonly recoveries: readonly string[];
  /**
   * Whether other members have a different origin or certificate on record for this node, in which case this node has
   * to rejoin.
   */
  readonly isInUseElsewhere: boolean;
  /** This node's origin, if this node is a clone and the original machine still responds at that origin. */
  readonly original?: string;
  /** Present only if this node is no longer a member. */
  readonly removal?: {
    readonly at: string;
    /** The origin of the node that removed this node, if known, or "itself" if this node left voluntarily. */
    readonly by?: string;
  };
}

/** A member of the cluster as the admin API returns it. */
export interface MemberJson {
  readonly id: string;
  /**
   * The member's origin, or its name if it is outbound-only. It is absent for a read-only member that has no origin or
   * name. It is also absent if a member that joined earlier has the same origin.
   */
  readonly origin?: string;
  /** The member's previous origins, which commands still accept. Omitted if there are no known previous origins. */
  readonly formerOrigins?: readonly string[];
  readonly role: SeenMember["role"];
  /** The member's areas. Present only for a site. */
  readonly site?: Areas;
  /**
   * The final group of hex digits that all of the site's server UUIDs share. It identifies the changes that the site
   * made. Present only for a site.
   */
  readonly siteTag?: string;
  /** Set if the site was asked to retire and has not left the cluster yet. */
  readonly isRetiring?: true;
  /** The site's connection status, as known to the full nodes. Present only for a site, and only on a full node. */
  readonly contact?: SiteContactJson;
  readonly isSelf: boolean;
  /**
   * Whether the member responded to this node's last attempt to contact it. Absent before the first attempt, and for
   * members that this node never contacts.
   */
  readonly answers?: boolean;
  readonly joinedAt?: string;
  /**
   * The member's current certificate as base64-encoded DER. During a renewal, the list also includes the new
   * certificate.
   */
  readonly certificates: readonly string[];
  /** The member's latest report, which other members may have relayed. */
  readonly report?: {
    readonly at: string;
    readonly version: string;
    readonly certificateEnds: string;
    /** The code of the member's most severe condition. Absent if nothing needs attention. */
    readonly worst?: string;
    readonly pullsFrom: readonly { readonly origin: string; readonly state: string; readonly lagSeconds?: number }[];
  };
}

/**
 * The response to a request that changes a site's rights, and the output of `members areas` and `members retire`.
 *
 * @internal
 */
export interface SiteAnswer {
  readonly member: MemberJson;
}

/**
 * The request body of `POST /v1/admin/members/set`, which responds with the member list. The body has either `names` or
 * `allSites`.
 *
 * @internal
 */
export interface MemberSettingsRequest {
  /** The names or IDs of the sites to change. */
  readonly names?: readonly string[] | undefined;
  readonly allSites?: boolean | undefined;
  /** How often each site is expected to connect, or 0 to turn this check off. */
  readonly expectEveryMs: number;
}

/**
 * The response of `GET /v1/admin/areas`, and the output of `concordat areas --json`.
 *
 * @internal
 */
export type AreasAnswer = AreaList;

/** An invitation as the admin API returns it, without its token. */
export interface InvitationJson {
  readonly id: string;
  readonly expiresAt: string;
  readonly readOnly: boolean;
  readonly requiresApproval: boolean;
  /** The areas of the invited node. Present only if the invitation is for a site. */
  readonly site?: Areas;
  /** The name to assign to the invited node if it is outbound-only. */
  readonly name?: string;
  /** How often the invited site is expected to connect. */
  readonly expectEverySeconds?: number;
  readonly usedBy?: string;
}

/** The response of `POST /v1/admin/invitations`, and the output of `concordat invite --json`. */
export interface InviteAnswer extends InvitationJson {
  /** The secret join token. */
  readonly token: string;
  /**
   * For a site invitation, the number of entries that have no area and are therefore stored only on full nodes. Omitted
   * if the database is too large to count quickly.
   */
  readonly entriesWithoutArea?: number;
}

/** Creates the routes for members and invitations. They are mounted only if `[replication]` is configured. */
export const membershipRoutes = (
  service: MembershipService,
  replica: Replica,
  { settings }: ScheduledBackups,
  job: (run: (control: JobControl<JoinProgress>) => Promise<JoinOutcome>) => Response,
): Hono => {
  const app = new Hono();
  const removalJson = ({ atMs, by }: OwnRemoval): MembersAnswer["removal"] & object => ({
    at: new Date(atMs).toISOString(),
    ...(by !== undefined && { by }),
  });
  const members = (): MembersAnswer => ({
    members: service.members.map(memberJson),
    waiting: service.waiting,
    ...(service.waiting.length > 0 && {
      waitingIds: Object.fromEntries([...service.waitingKeys()].map(([name, key]) => [name, key.slice(0, 8)])),
    }),
    ...(service.approved.length > 0 && { approved: service.approved }),
    recoveries: service.recoveries,
    isInUseElsewhere: service.isInUseElsewhere,
    ...(service.original !== undefined && { original: service.original }),
    ...(service.removal && { removal: removalJson(service.removal) }),
  });
  app.get("/members", (c) => c.json(members()));
  for (const act of ["remove", "promote", "approve"] as const) {
    app.post(`/members/${act}`, async (c) => {
      const { name } = await readBody(c.req.raw, NAME, '{"name": "repl://…"}');
      await asProblem(() => service[act](name));
      return c.json(members());
    });
  }
  app.post("/members/recover", async (c) => {
    await asProblem(() => service.recover());
    return c.json(members());
  });
  app.post("/members/rename", async (c) => {
    const { name, origin } = await readBody(c.req.raw, RENAME, '{"name": "repl://…", "origin": "repl://…"}');
    const parsed = parseOrigin(origin);
    if (!parsed.ok) throw new Problem("invalid_body", `${origin} is not a valid origin: ${parsed.reason}.`);
    const byHand = "Change the origin in server.toml manually, then run `concordat reload`.";
    await asProblem(() => service.rename(name, parsed.origin.text), byHand);
    return c.json(members());
  });
  const siteAnswer = (name: string): SiteAnswer => ({ member: memberJson(service.member(name)) });
  app.post("/members/areas", async (c) => {
    const { name, ...areas } = await readBody(c.req.raw, AREAS, '{"name": "shop-7", "reads": ["all"], "writes": []}');
    await asProblem(() => service.setAreas(name, areas));
    return c.json(siteAnswer(name));
  });
  app.post("/members/retire", async (c) => {
    const { name } = await readBody(c.req.raw, NAME, '{"name": "shop-7"}');
    await asProblem(() => service.setAreas(name, RETIRED_RIGHTS));
    return c.json(siteAnswer(name));
  });
  app.post("/members/set", async (c) => {
    const shape = '{"names": ["shop-7"], "expectEveryMs": 43200000}, or with "allSites": true instead of the names';
    const { names = "all", expectEveryMs } = await readBody(c.req.raw, SETTINGS, shape);
    await asProblem(() => service.expectEvery(names, expectEveryMs));
    return c.json(members());
  });
  app.get("/areas", async (c) => c.json(await listAreas(service, replica)));
  app.get("/invitations", (c) => c.json({ invitations: service.invitations.map(invitationJson) }));
  app.post("/invitations", async (c) => {
    const { readOnly, ...options } = await readBody(
      c.req.raw,
      INVITE,
      '{"ttlMs": 3600000, "origin": "repl://…", "name": "anna-laptop", "readOnly": false, "reads": ["all"], "writes": [], "attribute": "area", "expectEveryMs": 43200000}, in which every field is optional and ttlMs is at most 7 days',
    );
    const { token, invitation } = await asProblem(() =>
      inviteNode(service, replica, { ...definedOf(options), ...(readOnly === true && { role: "reader" as const }) }),
    );
    const count = invitation.site && (await entriesWithoutArea(replica, invitation.site.attribute));
    return c.json({
      token,
      ...invitationJson(invitation),
      ...(count !== undefined && { entriesWithoutArea: count }),
    } satisfies InviteAnswer);
  });
  app.delete("/invitations/:id", async (c) => {
    const revoked = service.revokeInvitation(c.req.param("id"));
    await asProblem(() => service.storeInvitations());
    return c.json({ revoked });
  });
  app.post("/join", async (c) => {
    const request = await readBody(c.req.raw, JOIN, '{"token": "cj1_…"}');
    const inheritBackups = (inviter: string) => settings.inheritAtJoin(inviter);
    return job((control) => joinTopology(service, replica, request, { ...control, inheritBackups }));
  });
  return app;
};

const NAME = v.object({ name: v.string() });
const RENAME = v.object({ name: v.string(), origin: v.string() });
const AREA_LIST = v.optional(v.array(v.string()));
const AREAS = v.strictObject({ name: v.string(), reads: AREA_LIST, writes: AREA_LIST, gives: AREA_LIST });
const SETTINGS = v.pipe(
  v.strictObject({
    names: v.optional(v.pipe(v.array(v.string()), v.nonEmpty())),
    allSites: v.optional(v.boolean()),
    expectEveryMs: v.number(),
  }),
  v.check(({ names, allSites = false }) => (names !== undefined) !== allSites),
);
const INVITE = v.object({
  name: v.optional(
    v.pipe(
      v.string(),
      v.check((text) => parseCallerName(text).ok),
      v.toLowerCase(),
    ),
  ),
  ttlMs: v.optional(v.pipe(v.number(), v.integer(), v.minValue(1_000), v.maxValue(7 * 86_400_000))),
  origin: v.optional(
    v.pipe(
      v.string(),
      v.check((text) => parseOrigin(text).ok),
    ),
  ),
  readOnly: v.optional(v.boolean()),
  requiresApproval: v.optional(v.boolean()),
  reads: AREA_LIST,
  writes: AREA_LIST,
  gives: AREA_LIST,
  attribute: v.optional(v.string()),
  expectEveryMs: v.optional(v.number()),
});
const JOIN = v.object({
  token: v.string(),
  keepLocalChanges: v.optional(v.boolean()),
  discardLocalChanges: v.optional(v.boolean()),
});

const definedOf = <T extends object>(options: T): { [K in keyof T]?: Exclude<T[K], undefined> } =>
  Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as never;

const sha256 = (bytes: Uint8Array): Uint8Array => createHash("sha256").update(bytes).digest();

const memberJson = ({
  key,
  origin,
  formerOrigins,
  role,
  site,
  isSelf,
  answers,
  joinedAtMs,
  certificates,
  report,
  contact,
}: SeenMember): MemberJson => ({
  id: key.slice(0, 8),
  ...(origin !== undefined && { origin }),
  ...(formerOrigins.length > 0 && { formerOrigins }),
  role,
  ...(site && { site }),
  ...(site && origin !== undefined && { siteTag: siteTagOf(origin, sha256) }),
  ...(site && isRetiring(site) && { isRetiring: true }),
  ...(contact && { contact: contactJson(origin ?? key.slice(0, 8), contact) }),
  isSelf,
  ...(answers !== undefined && !isSelf && { answers }),
  ...(joinedAtMs > 0 && { joinedAt: new Date(joinedAtMs).toISOString() }),
  certificates: certificates.map((der) => Buffer.from(der).toString("base64")),
  ...(report && {
    report: {
      at: new Date(report.atMs).toISOString(),
      version: report.version,
      certificateEnds: new Date(report.certificateEndsMs).toISOString(),
      ...(report.worst !== undefined && { worst: report.worst }),
      pullsFrom: report.links.map(({ lagSeconds, ...link }) => ({
        ...link,
        ...(lagSeconds !== undefined && { lagSeconds }),
      })),
    },
  }),
});

const invitationJson = ({
  id,
  expiresAtMs,
  role,
  requiresApproval = false,
  site,
  name,
  expectEveryMs,
  usedBy,
}: Invitation): InvitationJson => ({
  id,
  expiresAt: new Date(expiresAtMs).toISOString(),
  readOnly: site ? site.writes.length === 0 : role === "reader",
  requiresApproval,
  ...(site && { site }),
  ...(name !== undefined && { name }),
  ...(expectEveryMs !== undefined && { expectEverySeconds: expectEveryMs / 1_000 }),
  ...(usedBy !== undefined && { usedBy }),
});
