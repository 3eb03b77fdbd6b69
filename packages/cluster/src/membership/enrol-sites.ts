import { randomBytes } from "node:crypto";
import { mkdir } from "node:fs/promises";
import { createIdentity, saveIdentity } from "@concordat/identity";
import {
  foundMembership,
  memberSecret,
  type Statement,
  signStatement,
  statementsBySites,
  withStatements,
} from "@concordat/membership";
import { readMembership, writeMembership } from "./membership-file.js";

/**
 * A site that reads the area `all`, and reads and writes the area that is named after the site.
 *
 * @internal
 */
export interface EnrolledSite {
  readonly name: string;
  /** The directory for the site's key and membership. */
  readonly directory: string;
}

/**
 * Enrols many sites at once, by writing the files that joining would create. Each site downloads its initial copy of
 * the data when it starts. This is for the project's own tests and benchmarks.
 *
 * @param directory The directory of a stopped administrator node.
 * @internal
 */
export const enrolSites = async (directory: string, sites: readonly EnrolledSite[]): Promise<void> => {
  const state = await readMembership(directory);
  if (state === undefined) throw new Error(`The node in ${directory} has not founded a cluster.`);
  const { membership, secret: administrator } = state;
  const ofFullNodes = withStatements(foundMembership(membership.founder), statementsBySites(membership).common);
  const enrol = async ({ directory: own, name }: EnrolledSite): Promise<readonly Statement[]> => {
    const [secret, nowMs] = [memberSecret(randomBytes(32)), Date.now()];
    const identity = createIdentity({ origin: name, nowMs, randomBytes });
    const rights = { name, attribute: "area", reads: ["all", name], writes: [name], was: [name], joinedAtMs: nowMs };
    const profile = { origin: name, certificates: [identity.certificate.der] };
    const statements = [
      signStatement(administrator, {
        kind: "rights",
        author: administrator.key,
        subject: secret.key,
        serial: nowMs,
        ...rights,
      }),
      signStatement(secret, { kind: "profile", author: secret.key, serial: nowMs, ...profile }),
    ];
    await mkdir(own, { recursive: true });
    await saveIdentity(own, identity);
    await writeMembership(own, { secret, membership: withStatements(ofFullNodes, statements) });
    return statements;
  };
  const statements = (await Promise.all(sites.map(enrol))).flat();
  await writeMembership(directory, { ...state, membership: withStatements(membership, statements) });
};
