import { readClusterTokens, readMembership } from "@concordat/cluster/stored";
import { type Areas, membersOf } from "@concordat/membership";
import { TokenDirectory } from "../token/token-directory.js";

/** The other members and the API tokens that a node admits. */
export interface AccessList {
  readonly members: readonly { readonly origin: string; readonly role: string; readonly site: Areas | undefined }[];
  readonly tokens: readonly { readonly name: string; readonly scope: string }[];
}

/** Reads the access list from the files of a stopped node. */
export const readAccessList = async (dbPath: string): Promise<AccessList> => {
  const state = await readMembership(dbPath);
  const others = state ? membersOf(state.membership).members.filter(({ key }) => key !== state.secret.key) : [];
  const tokens = [...(await new TokenDirectory(dbPath).list()), ...(await readClusterTokens(dbPath))];
  return {
    members: others.map(({ key, origin = key, role, site }) => ({ origin, role, site })),
    tokens: tokens.map(({ name, scope }) => ({ name, scope })),
  };
};
