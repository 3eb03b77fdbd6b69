import { randomBytes } from "node:crypto";
import { runConformance } from "@concordat/conformance";
import { openTlsWire } from "@concordat/conformance/tls";
import { createIdentity } from "@concordat/identity";
import { freePort } from "../../../apps/node/test/testing/free-port.js";
import { PeerProcess } from "./peer-process.js";

const newIdentity = () => createIdentity({ origin: "repl://localhost:1", nowMs: Date.now(), randomBytes });
const pemOf = ({ certificate, privateKeyPem }) => ({ certificatePem: certificate.pem, privateKeyPem });

/**
 * Returns the IDs of the conformance requirements that fail for a peer with the given bug.
 *
 * @param only The requirements to test. All requirements are tested if it is undefined.
 */
export const failuresOf = async (wrong, only) => {
  const identity = newIdentity();
  const port = await freePort();
  const peer = await PeerProcess.create();
  await peer.start({ partnerPort: port, pin: identity.certificate.base64, wrong });
  const wire = await openTlsWire({
    host: "localhost",
    port: peer.port,
    identity: pemOf(identity),
    stranger: pemOf(newIdentity()),
    pins: [Buffer.from(peer.certificate, "base64")],
    listen: { host: "127.0.0.1", port },
    handshakeTimeoutMs: 10_000,
    replyTimeoutMs: 5_000,
  });
  const clockMicros = () => Date.now() * 1_000;
  const { results } = await runConformance({ wire, clockMicros, randomBytes, waitMs: 20_000, only });
  await wire.close();
  peer.destroy();
  return results.filter(({ outcome }) => outcome === "failed").map(({ id }) => id);
};

/** The conformance requirement that each bug violates. */
export const BREAKS = {
  "any-certificate": "transport.certificate-pinned",
  "waits-for-hello": "hello.first",
  "earlier-minor": "hello.minor",
  "any-minor": "hello.outdated",
  "strict-fields": "messages.later-fields",
  "accepts-extensions": "encoding.extensions",
  "wrong-stream-digest": "stream.digest",
  "cursor-unchecked": "cursor.commit",
  "newest-only": "supply.every-change",
  "domain-unchecked": "incremental.domain-mismatch",
  "claims-early": "consumer.claims-at-end",
  "digest-unchecked": "consumer.digest",
  "skew-unchecked": "consumer.clock-skew",
  "forgets-losers": "merge.register",
  "drops-unknown-kinds": "merge.users-kinds",
  "one-uuid-only": "merge.creation-held",
  "removal-wins": "merge.set",
  "latest-client-row": "merge.clients",
  "latest-restore-wins": "merge.restores",
  "vector-backwards": "consumer.older-row",
  "older-lineage": "consumer.older-row",
  "omits-deletions": "mirror.deletions",
  "partial-restores": "mirror.restores",
  "omits-removals": "mirror.removals",
  "omits-counters": "mirror.counters",
  "omits-clients": "mirror.clients",
  "cursor-off-by-one": "cursor.resumes",
  "stale-feed-position": "mirror.registers",
  "ignores-refresh-required": "consumer.refresh-required",
  "any-domain": "consumer.domain",
};

/** For each bug that the runner cannot observe, the file of test vectors that reveals it. */
export const FAILS_VECTORS = {
  "never-purges": "purges",
  "no-empty-change": "advances",
  "increment-as-total": "writes",
  "no-context": "writes",
};

const LANES = 3;

/** Returns the failed requirements for each bug, running a few peers in parallel. */
export const failuresOfAll = async (onlyOf) => {
  const due = Object.keys(BREAKS);
  const failures = {};
  const lane = async () => {
    for (let wrong = due.shift(); wrong !== undefined; wrong = due.shift())
      failures[wrong] = await failuresOf(wrong, onlyOf(wrong));
  };
  await Promise.all(Array.from({ length: LANES }, lane));
  return failures;
};

/** The requirements that are expected to fail for each bug. */
export const EXPECTED = Object.fromEntries(Object.entries(BREAKS).map(([wrong, id]) => [wrong, [id]]));
