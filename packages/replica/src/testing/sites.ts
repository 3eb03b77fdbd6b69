import type { Value } from "@concordat/crdt";
import { ProtocolError } from "@concordat/protocol";
import type { PartnerOptions, PullOutcome, SiteOptions } from "../index.js";
import { dial, originOf, pullOnce, refreshFrom, type TestNode } from "./test-topology.js";
import { type Cut, cutAfter } from "./wire.js";

/** Returns the usual rights of a test site. The site `s1` reads `all` and `s1`, writes `s1`, and gives to any area. */
export const rightsOf = ({ name }: TestNode): SiteOptions => ({ reads: ["all", name], writes: [name], gives: ["*"] });

/** Registers `sites` as partners of a full node. They connect only when the test tells them to. */
export const admit = (whole: TestNode, sites: readonly TestNode[], rights = rightsOf): void =>
  whole.replica.setPartners(
    sites.map(
      (site): PartnerOptions => ({
        origin: originOf(site),
        type: "mutual-pull",
        automaticRefresh: false,
        calls: true,
        site: rights(site),
        connect: () => new Promise(() => undefined),
      }),
    ),
  );

/** Pulls in the same way as a site's link, and fetches a new copy of the data if the site needs one. */
export const follow = async (site: TestNode, whole: TestNode, cut: Cut = {}): Promise<string> => {
  const pulled = await pullOnce(site, whole, cut);
  if (pulled === "cut") return pulled;
  if (pulled.kind !== "refresh-required" && pulled.kind !== "domain-mismatch") return pulled.kind;
  const channel = dial(site, whole);
  const over = cut.afterFrames === undefined ? {} : { over: cutAfter(channel, cut.afterFrames) };
  try {
    const { kind } = await refreshFrom(site, whole, { localDeletions: "keep", ...over });
    if (kind === "would-discard" && pulled.kind === "refresh-required")
      throw new Error(`The new copy would discard changes of ${site.name}. If that is intended, pass it onDiscard.`);
    return kind;
  } catch (error) {
    if (error instanceof ProtocolError && error.code === "connection_lost") return "cut";
    throw error;
  } finally {
    await channel.close();
  }
};

/** Makes a full node pull from a site. */
export const give = (
  site: TestNode,
  whole: TestNode,
  cut: Cut = {},
): Promise<PullOutcome["kind"] | "cut" | "left out"> =>
  pullOnce(whole, site, cut).then(
    (outcome) => (outcome === "cut" ? outcome : outcome.kind),
    (error: unknown) => {
      if (error instanceof ProtocolError && error.code === "left_out") return "left out";
      throw error;
    },
  );

/**
 * Returns the attributes of a node's visible entries, by UUID. If `areas` is given, only entries in those areas are
 * included.
 */
export const shownAt = async (
  { replica }: TestNode,
  areas?: readonly string[],
): Promise<Record<string, Readonly<Record<string, Value>>>> => {
  const { entries } = await replica.list({ limit: 1_000 });
  const some = entries.filter(({ attributes }) => areas?.includes(attributes.area as string) ?? true);
  return Object.fromEntries(some.map(({ uuid, attributes }) => [uuid, attributes]));
};
