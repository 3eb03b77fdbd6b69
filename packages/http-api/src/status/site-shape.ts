import { listOf, shape, timeShape } from "@concordat/json";
import * as v from "valibot";
import { areas } from "./status-shape.js";

const optional = v.exactOptional;

const contactEntries = {
  isOnline: v.pipe(v.boolean(), v.description("Whether the site is connected to a full node.")),
  lastSeenAt: optional(
    v.pipe(timeShape, v.description("When a full node last heard from the site. Absent if none is known to have.")),
  ),
  writesArrivedUntil: optional(
    v.pipe(
      timeShape,
      v.description(
        "Every write that the site made before this time has arrived at a full node. Absent for a site that only reads, and if it is unknown.",
      ),
    ),
  ),
  follows: optional(
    v.pipe(v.string(), v.description("The origin of the full node to which the site is or was last connected.")),
  ),
  version: optional(v.pipe(v.string(), v.description("The site's version of Concordat."))),
  writesWaitingAt: v.pipe(
    listOf(v.string()),
    v.description("The origins of the full nodes at which writes from the site are waiting for a decision."),
  ),
  expectEverySeconds: optional(
    v.pipe(v.number(), v.description("How often the site is expected to connect, as set with `--expect-every`.")),
  ),
  isOverdue: v.pipe(v.boolean(), v.description("Whether the site has been offline for longer than expected.")),
};

const siteContactShape = shape(contactEntries);

const siteShape = shape({ name: v.string(), areas: shape(areas), ...contactEntries });

export const sitesShape = shape({
  sites: v.pipe(
    listOf(siteShape),
    v.description("Every site of the cluster, in the order of joining. The list is empty unless this is a full node."),
  ),
});

/**
 * A site with its areas, and what the full nodes know about their contact with it.
 *
 * @internal
 */
export type SiteJson = v.InferOutput<typeof siteShape>;

/**
 * The response of `GET /v1/sites`.
 *
 * @internal
 */
export type SitesJson = v.InferOutput<typeof sitesShape>;

/**
 * What the full nodes of a cluster know about their contact with one site.
 *
 * @internal
 */
export type SiteContactJson = v.InferOutput<typeof siteContactShape>;
