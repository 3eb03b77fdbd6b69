import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { encodeJoinToken, ROLES, readJoinToken, type StoredInvitation } from "@concordat/membership";
import { ensureDirectory, syncDirectory } from "@concordat/storage/durable-files";
import { codeOf } from "@concordat/system";
import { readKeptFile, writeKeptFile } from "@concordat/system/files";
import * as v from "valibot";
import { invitationsPath } from "../files/membership-path.js";

const ABOUT =
  "An invitation that this node has issued. Keep this file secret, because its token lets a node join the cluster. The node maintains it.";

const areas = v.array(v.string());

const FILE = v.object({
  token: v.string(),
  /** The expiry time is stored separately, because the token stores it with a precision of only one second. */
  expiresAtMs: v.number(),
  terms: v.object({
    role: v.exactOptional(v.picklist(ROLES)),
    requiresApproval: v.exactOptional(v.boolean()),
    expectEveryMs: v.exactOptional(v.number()),
    site: v.exactOptional(
      v.object({ attribute: v.string(), reads: areas, writes: areas, gives: v.exactOptional(areas) }),
    ),
  }),
  owner: v.optional(v.object({ fingerprint: v.string(), origin: v.string() })),
});

const FILE_NAME = /^[0-9a-f]{16}\.json$/;

/**
 * Reads the invitations that the node has issued, in the order in which they expire. A file that cannot be read is
 * passed to `onUnreadable` and skipped, because the only consequence is that the invitation's token stops working.
 */
export const readInvitations = async (
  directory: string,
  onUnreadable: (error: unknown) => void,
): Promise<readonly StoredInvitation[]> => {
  const folder = invitationsPath(directory);
  const names = await readdir(folder).catch((error: unknown) => {
    if (codeOf(error) !== "ENOENT") onUnreadable(error);
    return [];
  });
  const unreadable = {
    code: "membership_unreadable",
    remedy: "Delete the file, and create a new invitation.",
  } as const;
  const invitations: StoredInvitation[] = [];
  for (const name of names.filter((one) => FILE_NAME.test(one))) {
    const read = await readKeptFile(join(folder, name), "invitation", invitationOf, unreadable).catch(onUnreadable);
    if (read) invitations.push(read);
  }
  return invitations.sort((a, b) => a.token.expiresAtMs - b.token.expiresAtMs);
};

const invitationOf = (content: unknown): StoredInvitation => {
  const { token, expiresAtMs, terms, owner } = v.parse(FILE, content);
  return { token: { ...readJoinToken(token), expiresAtMs }, terms, owner };
};

/**
 * Writes an invitation's file, or deletes it if `invitation` is undefined. Resolves once the change is durable.
 */
export const writeInvitation = async (
  directory: string,
  id: string,
  invitation: StoredInvitation | undefined,
): Promise<void> => {
  const folder = invitationsPath(directory);
  const path = join(folder, `${id}.json`);
  await ensureDirectory(folder);
  if (invitation === undefined) {
    await rm(path, { force: true });
    return syncDirectory(folder);
  }
  const { token, terms, owner } = invitation;
  await writeKeptFile(path, ABOUT, { token: encodeJoinToken(token), expiresAtMs: token.expiresAtMs, terms, owner });
};
