import type { TokenFacts } from "@concordat/http-api/json";
import { type TokenCheck, type TokenRecord, tokenUseKey } from "@concordat/http-api/tokens";
import type { TokenDirectory } from "./token-directory.js";

/**
 * Lists the tokens that have an expiry date, with the time at which each was last used. Unreadable tokens are omitted,
 * because they grant no access.
 */
export const tokensThatEnd = async (
  directory: TokenDirectory,
  check: Pick<TokenCheck, "refusedAtMs">,
  ofCluster: readonly TokenRecord[],
): Promise<readonly TokenFacts[]> => {
  const records = [...(await directory.list().catch(() => [])), ...ofCluster];
  const names = new Set(records.map(({ name }) => name));
  const facts = records.map(async (record): Promise<TokenFacts[]> => {
    const { name, scope, createdAt, expiresAt, everywhere } = record;
    if (expiresAt === undefined) return [];
    const usedAt = await directory.lastUsedAt(tokenUseKey(record)).catch(() => undefined);
    const refusedAtMs = check.refusedAtMs(tokenUseKey(record));
    return [
      {
        name,
        scope,
        nextName: nextName(name, names),
        notBeforeMs: Date.parse(createdAt),
        notAfterMs: Date.parse(expiresAt),
        ...(everywhere && { everywhere }),
        ...(usedAt !== undefined && { usedAtMs: Date.parse(usedAt) }),
        ...(refusedAtMs !== undefined && { refusedAtMs }),
      },
    ];
  });
  return (await Promise.all(facts)).flat();
};

/** Returns the next free name in the sequence `shop`, `shop-2`, `shop-3`. */
const nextName = (name: string, taken: ReadonlySet<string>): string => {
  const [, stem = name, number = "1"] = /^(.*?)(?:-(\d{1,4}))?$/.exec(name) ?? [];
  let next = Number(number) + 1;
  while (taken.has(`${stem}-${next}`)) next += 1;
  return `${stem}-${next}`;
};
