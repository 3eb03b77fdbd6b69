import { rm } from "node:fs/promises";
import {
  foundMembership,
  type MembershipState,
  memberKeyFromBytes,
  memberKeyToBytes,
  memberSecret,
  readStatement,
  type Statement,
  statementsBySites,
  takeStatements,
  withStatements,
} from "@concordat/membership";
import { base64Bytes, readKeptFile, toBase64, writeKeptFile } from "@concordat/system/files";
import * as v from "valibot";
import { membershipPath, sitesPath } from "../files/membership-path.js";

const ABOUT =
  "The signed membership of this node's cluster, and this node's signing key. Keep this file secret. The node maintains it.";

const FILE = v.object({
  secret: base64Bytes,
  founder: base64Bytes,
  statements: v.array(base64Bytes),
  formerOrigins: v.optional(v.record(v.string(), base64Bytes)),
  recognized: v.optional(v.array(base64Bytes)),
  joinedWith: v.optional(v.string()),
});

const ABOUT_SITES =
  "The sites in this node's cluster and their areas, signed by the administrators. The node maintains this file.";

const SITES_FILE = v.object({ statements: v.array(base64Bytes) });

/**
 * Reads the membership files. Returns `undefined` if the node has never invited or joined another, and throws a
 * `CommandError` if a file cannot be read.
 *
 * @internal
 */
export const readMembership = async (directory: string): Promise<MembershipState | undefined> => {
  const ofSites = await readKeptFile(
    sitesPath(directory),
    "sites",
    (content) => v.parse(SITES_FILE, content).statements.map(readStatement),
    {
      code: "membership_unreadable",
      remedy:
        "Move the file aside. A full node will fetch the list of sites again from the other members. " +
        "A site must rejoin with a new token.",
    },
  );
  return readMembershipWith(directory, ofSites);
};

/**
 * Reads only the main membership file, and adds the given membership statements about sites. Without those statements,
 * the result contains only full nodes.
 */
export const readMembershipWith = (
  directory: string,
  ofSites: readonly Statement[] | undefined,
): Promise<MembershipState | undefined> =>
  readKeptFile(membershipPath(directory), "membership", (content) => stateOf(content, ofSites), {
    code: "membership_unreadable",
    remedy: "Restore the file from a backup, or move it aside and rejoin with a new token. No data is lost.",
  });

const stateOf = (content: unknown, ofSites: readonly Statement[] = []): MembershipState => {
  const { secret, founder, statements, formerOrigins = {}, recognized = [], joinedWith } = v.parse(FILE, content);
  const founded = foundMembership(memberKeyFromBytes(founder), recognized.map(memberKeyFromBytes));
  return {
    secret: memberSecret(secret),
    membership: withStatements(takeStatements(founded, statements), ofSites),
    joinedWith,
    formerOrigins: new Map(Object.entries(formerOrigins).map(([origin, key]) => [origin, memberKeyFromBytes(key)])),
  };
};

/**
 * Writes the membership files, and resolves once they are durable. Sites are stored in a separate file. After a crash,
 * one file may be older than the other. Even then, the node never loads a site without also loading that site's
 * permissions.
 */
export const writeMembership = async (
  directory: string,
  { secret, membership, formerOrigins = new Map(), joinedWith }: MembershipState,
): Promise<void> => {
  const { common, ofSites } = statementsBySites(membership);
  if (ofSites.length > 0) await writeKeptFile(sitesPath(directory), ABOUT_SITES, { statements: ofSites.map(textOf) });
  await writeKeptFile(membershipPath(directory), ABOUT, {
    secret: toBase64(secret.seed),
    founder: toBase64(memberKeyToBytes(membership.founder)),
    recognized: membership.recognized.map((key) => toBase64(memberKeyToBytes(key))),
    statements: common.map(textOf),
    joinedWith,
    formerOrigins: Object.fromEntries(
      [...formerOrigins].map(([origin, key]) => [origin, toBase64(memberKeyToBytes(key))]),
    ),
  });
  if (ofSites.length === 0) await rm(sitesPath(directory), { force: true });
};

const textOf = ({ bytes }: Statement): string => toBase64(bytes);
