// Random rules meet random claims. The model tests each pair of area and kind against each rule with a regular
// expression, and a real client then reads and writes every pair.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { TestIssuer } from "../../../../scripts/testing/test-issuer.js";
import { jwtRights } from "../index.js";
import { Device, SyncWorld } from "../testing/sync-world.js";

const KINDS = ["project", "salary"] as const;
const AREAS = ["all", "shop-7", "shop-all", "shop-{user}", "shop-ann", "shop-true", "user-ann", "user-bob"];
const PAIRS = AREAS.flatMap((area) => KINDS.map((kind) => ({ area, kind })));
const PATHS = { scope: "scope", scp: "scp", dotted: "realm.roles", nested: ["realm", "roles"] };

const value = fc.constantFrom<unknown>("s7", "s7s", "s", "sall", "all", "s{user}", "s7 all", 7, true);
const oddValue = fc.oneof(
  fc.constantFrom<unknown>(null, 2 ** 53, [], ["s7"], {}, { s7: {} }, { s7: false, sall: 1 }),
  fc.jsonValue({ maxDepth: 1 }),
);
const element = fc.oneof({ arbitrary: value, weight: 2 }, oddValue);
const claim = fc.oneof(element, fc.array(element, { maxLength: 4 }));
const anyClaims = fc.record({
  scope: claim,
  scp: claim,
  dotted: claim,
  nested: claim,
  withheld: fc.option(fc.constantFrom("scope", "scp", "dotted", "nested"), { freq: 2 }),
});
const areas = fc.subarray(["all", "shop-7", "shop-{match}", "user-{user}"], { maxLength: 2 });
const anyRule = fc
  .record({
    source: fc.constantFrom("scope", "scp", "dotted", "nested", undefined),
    match: fc.constantFrom("*", "s*", "s*s", "s7", "7", "true"),
    matchKeys: fc.boolean(),
    reads: areas,
    writes: areas,
    all: fc.shuffledSubarray([...KINDS], { minLength: 1 }),
    writableCount: fc.nat(2),
  })
  .filter(({ match, reads, source, writes }) => {
    const named = [...reads, ...writes];
    return named.length > 0 && (!named.includes("shop-{match}") || (source !== undefined && match.includes("*")));
  })
  .map(({ all, writableCount, ...rule }) => ({
    ...rule,
    kinds: all.slice(0, writableCount),
    readOnlyKinds: all.slice(writableCount),
  }));

type Generated<A> = A extends fc.Arbitrary<infer T> ? T : never;

/** Returns the values that a rule can read, or `undefined` if the token must be rejected. */
const valuesOf = (
  { matchKeys, source }: Generated<typeof anyRule>,
  claims: Generated<typeof anyClaims>,
): string[] | undefined => {
  if (source === undefined) return [];
  const found = claims[source];
  if (source === claims.withheld) return undefined;
  if (typeof found === "string") return source.startsWith("sc") ? found.split(" ") : [found];
  const elements = Array.isArray(found) ? found : found === null ? [] : [found];
  const readable = elements.flatMap((one): string[][] => {
    if (one === null || Array.isArray(one) || (typeof one === "number" && Math.abs(one) >= 2 ** 53)) return [];
    if (typeof one !== "object") return [[`${one}`]];
    return matchKeys ? [Object.keys(one).filter((key) => ![false, null, 0, ""].includes(one[key]))] : [];
  });
  return elements.length > 0 && readable.length === 0 ? undefined : readable.flat();
};

const capturesOf = (rule: Generated<typeof anyRule>, claims: Generated<typeof anyClaims>): string[] => {
  if (rule.source === undefined) return [""];
  const pattern = new RegExp(`^${rule.match.replace("*", "(.+)")}$`);
  return (valuesOf(rule, claims) ?? []).flatMap((one) => pattern.exec(one)?.at(-1) ?? []);
};

const namesArea = (patterns: readonly string[], capture: string, area: string): boolean =>
  patterns.some((one) => (({ "shop-{match}": `shop-${capture}`, "user-{user}": "user-ann" })[one] ?? one) === area);

test("a user reads and writes exactly the pairs of area and kind that some matching rule grants", async () => {
  const issuer = await TestIssuer.start();
  const property = fc.property(fc.array(anyRule, { minLength: 1, maxLength: 4 }), anyClaims, async (rules, claims) => {
    const matched = rules.flatMap((rule) => capturesOf(rule, claims).map((capture) => ({ ...rule, capture })));
    const readable = PAIRS.filter(({ area, kind }) =>
      matched.some(
        (one) =>
          [...one.kinds, ...one.readOnlyKinds].includes(kind) &&
          namesArea([...one.reads, ...one.writes], one.capture, area),
      ),
    );
    const writable = PAIRS.filter(({ area, kind }) =>
      matched.some((one) => one.kinds.includes(kind) && namesArea(one.writes, one.capture, area)),
    );

    const running = new AbortController();
    const rights = Object.fromEntries(
      rules.map(({ match, matchKeys, source, ...rule }, at) => [
        at,
        { ...rule, ...(source && { claim: PATHS[source], match, matchKeys }) },
      ]),
    );
    const rightsOf = jwtRights({ issuer: issuer.url, audience: "till", rights, signal: running.signal });
    const world = new SyncWorld({ sync: { rightsOf } });
    try {
      const { db: server } = await world.addNode();
      for (const { area, kind } of PAIRS) await server.kinds[kind].create({ area });
      const sent = { ...claims, ...(claims.withheld && { [claims.withheld]: undefined }) };
      const token = issuer.token({
        scope: sent.scope,
        scp: sent.scp,
        "realm.roles": sent.dotted,
        realm: { roles: sent.nested },
        ...(claims.withheld && { _claim_names: { [String([PATHS[claims.withheld]].flat()[0])]: "source" } }),
      });
      const client = await new Device(world, "ann").openTab({ accessToken: () => token });
      for (const { area, kind } of PAIRS) await client.kinds[kind].create({ area });
      if (matched.length === 0 || rules.some((rule) => valuesOf(rule, claims) === undefined)) {
        await expect(client.sync()).rejects.toMatchObject({ code: "unauthorized" });
        expect(client.status()).toMatchObject({ unsent: PAIRS.length, rejected: [] });
        return;
      }
      await client.sync();
      for (const pair of PAIRS) {
        const [query, count] = [{ where: { area: pair.area } }, writable.includes(pair) ? 2 : 1];
        const found = [await server.kinds[pair.kind].query(query), await client.kinds[pair.kind].query(query)];
        expect(
          found.map(({ entries }) => entries.length),
          JSON.stringify(pair),
        ).toEqual([count, readable.includes(pair) ? count : 0]);
      }
    } finally {
      running.abort();
      await world.close();
    }
  });
  await fc.assert(property);
});
