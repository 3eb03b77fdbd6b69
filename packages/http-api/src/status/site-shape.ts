import { listOf, shape, timeShape } from "@concordat/json";
import * as v from "valibot";
import { remediesShape } from "../health/condition-shape.js";
import { areas } from "./status-shape.js";

const optional = v.exactOptional;

const count = v.pipe(v.number(), v.integer(), v.minValue(0));

const siteHealthShape = shape({
  reportedAt: v.pipe(timeShape, v.description("When a full node received the report.")),
  conditions: v.pipe(
    listOf(
      shape({
        code: v.string(),
        severity: v.picklist(["unready", "degraded", "note"]),
        message: v.string(),
        remedy: v.string(),
        remedies: remediesShape,
      }),
    ),
    v.description("The site's conditions, most severe first."),
  ),
  omittedConditions: v.pipe(count, v.description("The number of conditions that did not fit in the report.")),
  diskFreeBytes: optional(v.pipe(count, v.description("The free space on the disk of the site's data directory."))),
  clockAheadSeconds: optional(
    v.pipe(v.number(), v.description("How far the site's clock was ahead of the full node's. Negative if behind.")),
  ),
  unsentEntries: optional(
    v.pipe(count, v.description("The number of entries with writes that the site had not yet sent to a full node.")),
  ),
  warnings: v.pipe(
    listOf(shape({ event: v.string(), at: timeShape, count, message: v.string() })),
    v.description(
      "The latest warnings and errors in the site's log, newest first. A message that could quote an entry is replaced with its error code.",
    ),
  ),
});

const contactEntries = {
  isOnline: v.pipe(v.boolean(), v.description("Whether the site is connected to a full node.")),
  lastSeenAt: optional(
    v.pipe(
      timeShape,
      v.description("When a full node was last in contact with the site. Absent if no contact has been recorded."),
    ),
  ),
  writesArrivedUntil: optional(
    v.pipe(
      timeShape,
      v.description(
        "All writes that the site made before this time have reached a full node. " +
          "Absent if the site is read-only or the time is unknown.",
      ),
    ),
  ),
  follows: optional(
    v.pipe(v.string(), v.description("The origin of the full node to which the site is or was last connected.")),
  ),
  version: optional(v.pipe(v.string(), v.description("The site's version of Concordat."))),
  writesWaitingAt: v.pipe(
    listOf(v.string()),
    v.description(
      "The origins of the full nodes that are holding writes from the site until an operator accepts or rejects them.",
    ),
  ),
  expectEverySeconds: optional(
    v.pipe(v.number(), v.description("How often the site is expected to connect, as set with `--expect-every`.")),
  ),
  isStalled: optional(
    v.pipe(
      v.literal(true),
      v.description("Present if the site does not replicate, but has reported the reason within the last ten minutes."),
    ),
  ),
  isOverdue: v.pipe(v.boolean(), v.description("Whether the site has been offline for longer than expected.")),
  health: optional(
    v.pipe(siteHealthShape, v.description("The site's latest health report. Treat its strings as untrusted.")),
  ),
};

const siteContactShape = shape(contactEntries);

const siteShape = shape({ name: v.string(), areas: shape(areas), ...contactEntries });

export const sitesShape = shape({
  sites: v.pipe(
    listOf(siteShape),
    v.description("All sites, in the order in which they joined. The list is empty unless this is a full node."),
  ),
});

/**
 * A site with its areas and its connection status, as known to the full nodes.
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
 * One site's connection status, as known to the cluster's full nodes.
 *
 * @internal
 */
export type SiteContactJson = v.InferOutput<typeof siteContactShape>;

/** A site's latest health report. */
export type SiteHealthJson = v.InferOutput<typeof siteHealthShape>;
