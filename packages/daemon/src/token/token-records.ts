import { createToken, type TokenRecord, tokenSha256, tokenUseKey } from "@concordat/http-api/tokens";
import type { ClusterToken } from "@concordat/membership";
import type { TokenDirectory } from "./token-directory.js";
import type { TokenJson, TokenRequest } from "./token-json.js";

/**
 * Creates a secret token, and the record that a node uses to verify it. Neither is saved.
 *
 * @internal
 */
export const newToken = (
  { name, scope, lifetimeMs }: TokenRequest,
  nowMs: number,
): { readonly token: string; readonly record: TokenRecord } => {
  const token = createToken(name);
  const record = {
    name,
    scope,
    sha256: tokenSha256(token),
    createdAt: new Date(nowMs).toISOString(),
    ...(lifetimeMs !== undefined && { expiresAt: new Date(nowMs + lifetimeMs).toISOString() }),
  };
  return { token, record };
};

export const recordOfClusterToken = ({ name, scope, sha256, createdAtMs, expiresAtMs }: ClusterToken): TokenRecord => ({
  name,
  scope,
  sha256,
  createdAt: new Date(createdAtMs).toISOString(),
  ...(expiresAtMs !== undefined && { expiresAt: new Date(expiresAtMs).toISOString() }),
  everywhere: true,
});

export const clusterTokenOf = ({ name, scope, sha256, createdAt, expiresAt }: TokenRecord): ClusterToken => ({
  name,
  scope,
  sha256,
  createdAtMs: Date.parse(createdAt),
  expiresAtMs: expiresAt === undefined ? undefined : Date.parse(expiresAt),
});

/**
 * Lists a node's own tokens and the cluster's tokens by name, with the time at which each was last used on this node.
 *
 * @internal
 */
export const listTokens = async (
  directory: TokenDirectory,
  ofCluster: readonly ClusterToken[],
  onUnreadable?: (reason: string) => void,
): Promise<readonly TokenJson[]> => {
  const records = [...(await directory.list(onUnreadable)), ...ofCluster.map(recordOfClusterToken)];
  records.sort((one, other) => Number(one.name > other.name) - Number(one.name < other.name));
  return Promise.all(
    records.map(async (record) => {
      const { sha256: _, ...shown } = record;
      const lastUsedAt = await directory.lastUsedAt(tokenUseKey(record));
      return { ...shown, ...(lastUsedAt !== undefined && { lastUsedAt }) };
    }),
  );
};
