import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { saveIdentity } from "@concordat/identity";
import { advanceClock, MovableClock } from "../testing/clock-shift.js";
import { freePort } from "../testing/free-port.js";
import type { TestNode } from "../testing/node.js";
import { createNode, createNodes, createPair } from "../testing/nodes.js";
import type { Situation } from "./follow-remedy.js";
import { certificateMade, identityOf, type OtherCode, QUICK, synced, YEAR_MS } from "./link-situations.js";
import type { Plants } from "./plant.js";

const DAY_MS = 86_400_000;
const HOURS_SECONDS = 3 * 3_600;

const turned = async (planting: Promise<Situation & { readonly others: [TestNode] }>): Promise<Situation> => {
  const { node, others, ...situation } = await planting;
  return { ...situation, node: others[0], others: [node] };
};

/**
 * Sets up a certificate that is not valid yet, either because the clock is behind or because the certificate was
 * created while the clock was ahead.
 */
const notYetValid = async (wrong: "clock" | "certificate"): Promise<Situation & { readonly others: [TestNode] }> => {
  const [a, b] = await createPair();
  const madeMs = Date.now() + (wrong === "clock" ? 0 : HOURS_SECONDS * 1_000);
  await saveIdentity(join(a.directory, "data"), identityOf(a.origin, madeMs));
  // Give this node a certificate that is valid according to both the wrong clock and the correct clock. Otherwise, the
  // node could detect that its own clock is behind.
  await saveIdentity(join(b.directory, "data"), identityOf(b.origin, Date.now() - 2 * HOURS_SECONDS * 1_000));
  for (const node of [a, b]) await node.addReplicationLines(QUICK);
  await a.addPartner(b);
  await b.addPartner(a, { automaticRefresh: true });
  const clock = new MovableClock(wrong === "clock" ? -HOURS_SECONDS : 0);
  for (const node of [a, b]) {
    node.clock = clock;
    await node.start();
  }
  const set = async () => {
    clock.secondsAhead = 0;
  };
  return { node: a, others: [b], acts: { "set-clock": set } };
};

const withExpiringCertificate = async (): Promise<Situation & { readonly others: [TestNode] }> => {
  const situation = await certificateMade(4 - 10 / 365);
  await situation.others[0].linkIs(situation.node, "in-sync");
  return situation;
};

const unpinnedPartner = async (): Promise<Situation> => {
  const [a, b] = await createPair();
  await b.addReplicationLines(QUICK);
  await b.addPartner(a, { type: "pull", automaticRefresh: true });
  const stranger = identityOf(b.origin).certificate.base64;
  // Use allow-pull, so that this node has no outbound link whose state would report the problem.
  await a.addPartner(b, { type: "allow-pull", certificate: stranger });
  await Promise.all([a.start(), b.start()]);
  await a.daemon.logged("connection_refused");
  return { node: a, others: [b] };
};

/** Sets up a node whose data API has a four-year certificate that was created `daysAgo` days ago. */
export const servingWithCertificate = async (
  daysAgo: number,
  wrong?: "clock",
  given?: TestNode,
): Promise<Situation> => {
  const node = given ?? (await createNode());
  const directory = join(node.directory, "tls");
  await mkdir(directory);
  // The file contains both the certificate and its key.
  const write = (madeMs: number) => saveIdentity(directory, identityOf("repl://localhost:1", madeMs));
  await write(Date.now() - daysAgo * DAY_MS);
  const port = await freePort();
  const api = `[api]\ntls_cert = "tls/identity.pem"\ntls_key = "tls/identity.pem"\n`;
  await node.editConfig((text) => `bindaddress = "127.0.0.1:${port}"\n${text}\n${api}`);
  await node.start();
  const set = async () => advanceClock(2 * DAY_MS);
  return { node, acts: { "replace-file": () => write(Date.now()), ...(wrong && { "set-clock": set }) } };
};

/** Test setups for problems with node, partner and data API certificates. */
export const CERTIFICATE_SITUATIONS = {
  "refused-connections": [unpinnedPartner],
  "own-certificate-expired": [
    async () => {
      const situation = await synced(`${QUICK}certificate_renew_before = "never"\n`);
      const [partner] = situation.others;
      const clock = new MovableClock((5 * YEAR_MS) / 1_000);
      partner.clock = clock;
      await partner.restart();
      const set = async () => {
        clock.secondsAhead = 0;
      };
      const { node, ...rest } = situation;
      return { ...rest, node: partner, others: [node], acts: { "set-clock": set } };
    },
    () => turned(certificateMade(5)),
  ],
  "own-certificate-not-yet-valid": [() => notYetValid("clock"), () => notYetValid("certificate")],
  "own-certificate-expiring": [
    async () => {
      const { node, others } = await withExpiringCertificate();
      return { node: others[0], others: [node] };
    },
  ],
  "own-certificate-pinned": [
    async () => {
      const [a, b] = await createPair();
      await a.addPartner(b, { certificate: await a.certificate() });
      await b.addPartner(a, { automaticRefresh: true });
      await b.start();
      return { node: a, others: [b] };
    },
  ],
  "pin-expired": [() => certificateMade(5, "allow-pull")],
  "pin-not-yet-valid": [() => turned(notYetValid("clock")), () => turned(notYetValid("certificate"))],
  "pin-expiring": [withExpiringCertificate],
  "pin-outdated": [
    async () => {
      const situation = await synced();
      const [partner] = situation.others;
      await partner.run("renew-replication-certificate");
      return situation;
    },
  ],
  "pin-shared": [
    async () => {
      const [a, b, c] = (await createNodes(3)) as [TestNode, TestNode, TestNode];
      await a.addPartner(b, { type: "pull" });
      await a.addPartner(c, { type: "pull", certificate: await b.certificate() });
      return { node: a, others: [b, c], areStopped: true };
    },
  ],
  "api-certificate-expired": [() => servingWithCertificate(5 * 365)],
  "api-certificate-not-yet-valid": [() => servingWithCertificate(-1, "clock"), () => servingWithCertificate(-1)],
  "api-certificate-expiring": [() => servingWithCertificate(4 * 365 - 5)],
} satisfies Partial<Readonly<Record<OtherCode, Plants>>>;
