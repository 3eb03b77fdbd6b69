import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { saveIdentity } from "@concordat/identity";
import { MovableClock } from "../testing/clock-shift.js";
import type { TestNode } from "../testing/node.js";
import { identityOf } from "./link-situations.js";
import { advanceChainClock, type Chain, type SitePlant, type SiteSituation, startChain } from "./site-situation.js";

const DAY_MS = 86_400_000;
const HOURS_SECONDS = 3 * 3_600;

/** Gives a node a certificate that was created `ageMs` ago. */
export const agedCertificate = (ageMs: number) => async (node: TestNode) => {
  const directory = join(node.directory, "data");
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await saveIdentity(directory, identityOf(node.origin, Date.now() - ageMs));
};

export const LIFETIME_MS = identityOf("repl://localhost:1").certificate.notAfterMs - Date.now();

/** Restarts a shop with a wrong clock. */
export const withClock = async (chain: Chain, secondsAhead: number): Promise<SiteSituation> => {
  const { shop } = chain;
  const clock = new MovableClock(secondsAhead);
  shop.clock = clock;
  await shop.restart();
  const set = (): Promise<void> => {
    clock.secondsAhead = 0;
    return shop.restart();
  };
  return { ...chain, acts: { "set-clock": set } };
};

/** The problems that a shop can have with its own certificate or with a full node's certificate. */
export const SITE_CERTIFICATE_SITUATIONS = {
  "own-certificate-expired":
    "A node opens no connection with an expired certificate, so headquarters can only report site-silent.",
  "own-certificate-not-yet-valid": async () =>
    withClock(await startChain({ beforeHub: agedCertificate(DAY_MS) }), -HOURS_SECONDS),
  "own-certificate-expiring": async () => {
    // Leave a margin, because a node renews its certificate on joining if the certificate expires within 30 days.
    const marginMs = 100_000;
    const chain = await startChain({ beforeJoin: agedCertificate(LIFETIME_MS - 30 * DAY_MS - marginMs) });
    advanceChainClock(marginMs);
    return chain;
  },
  "pin-expiring": () => startChain({ beforeHub: agedCertificate(LIFETIME_MS - 10 * DAY_MS) }),
  "pin-not-yet-valid": async () => {
    // Only the hub's certificate is new, so the shop can still report to headquarters.
    const old = agedCertificate(DAY_MS);
    return withClock(await startChain({ hasTwoHubs: true, beforeHeadquarters: old, beforeJoin: old }), -HOURS_SECONDS);
  },
  "pin-expired": async () => {
    // Expire the second full node's certificate. If the hub's certificate expired, the shop's link would report
    // `certificate-expired` instead of `pin-expired`.
    const leftMs = 120_000;
    const chain = await startChain({ hasTwoHubs: true, beforeHeadquarters: agedCertificate(LIFETIME_MS - leftMs) });
    const { headquarters, hub, shop } = chain;
    await shop.addPartner(headquarters);
    await shop.reload();
    advanceChainClock(leftMs);
    return { shop, hub, headquarters: hub, others: [headquarters] };
  },
  "own-certificate-pinned": "A table in server.toml never applies to the certificate of a site, including its own.",
  "pin-outdated": "It ends with the meeting that could report it, which brings the new certificate of the member.",
  "pin-shared": async () => {
    const chain = await startChain({ hasTwoHubs: true });
    const { headquarters, hub, shop } = chain;
    await shop.addPartner(hub);
    await shop.addPartner(headquarters, { certificate: await hub.certificate() });
    await shop.reload();
    return chain;
  },
} satisfies Readonly<Record<string, SitePlant | string>>;
