// Random rules meet random claims. The model tests each pair of area and kind against each rule with a regular
// expression, and a real client then reads and writes every pair.
import fc from "fast-check";
import { expect, test } from "vitest";
import { TestIssuer } from "../../../../scripts/testing/test-issuer.js";
import { jwtRights } from "../index.js";
import { Device, SyncWorld } from "../testing/sync-world.js";

const KINDS = ["project", "salary"] as const;
const AREAS = ["all", "shop-7", "shop-all", "shop-{user}", "shop-ann", "shop-true", "user-ann", "user-bob"];
const PAIRS = AREAS.flatMap((area) => KINDS.map((kind) => ({ area, kind })));
const PATHS = { scope: "scope", dotted: "realm.roles", nested: ["realm", "roles"] };

const value = fc.constantFrom<unknown>("s7", "s7s", "s", "sall", "all", "s{user}", "s7 all", 7, true, null, { s7: 1 });
const claim = fc.oneof(value, fc.array(value, { minLength: 1, maxLength: 4 }));
const anyClaims = fc.record({ scope: claim, dotted: claim, nested: claim });
const areas = fc.subarray(["all", "shop-7", "shop-{match}", "user-{user}"], { maxLength: 2 });
const anyRule = fc
  .record({
    source: fc.constantFrom("scope", "dotted", "nested", undefined),
    match: fc.constantFrom("*", "s*", "s*s", "s7", "7", "true"),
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

const capturesOf = ({ match, source }: Generated<typeof anyRule>, claims: Generated<typeof anyClaims>): string[] => {
  if (source === undefined) return [""];
  const found = claims[source];
  const values = source === "scope" && typeof found === "string" ? found.split(" ") : [found].flat();
  const pattern = new RegExp(`^${match.replace("*", "(.+)")}$`);
  return values.flatMap((one) => (typeof one === "object" ? [] : (pattern.exec(`${one}`)?.at(-1) ?? [])));
};

const namesArea = (patterns: readonly string[], capture: string, area: string): boolean =>
  patterns.some((one) => (({ "shop-{match}": `shop-${capture}`, "user-{user}": "user-ann" })[one] ?? one) === area);

test("a user reads and writes exactly the pairs of area and kind that some matching rule grants", async () => {
  const issuer = await TestIssuer.start();
  const property = fc.asyncProperty(
    fc.array(anyRule, { minLength: 1, maxLength: 4 }),
    anyClaims,
    async (rules, claims) => {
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
        rules.map(({ match, source, ...rule }, at) => [
          at,
          { ...rule, ...(source && { claim: PATHS[source], match }) },
        ]),
      );
      const rightsOf = jwtRights({ issuer: issuer.url, audience: "till", rights, signal: running.signal });
      const world = new SyncWorld({ sync: { rightsOf } });
      try {
        const { db: server } = await world.addNode();
        for (const { area, kind } of PAIRS) await server.kinds[kind].create({ area });
        const token = issuer.token({
          scope: claims.scope,
          "realm.roles": claims.dotted,
          realm: { roles: claims.nested },
        });
        const client = await new Device(world, "ann").openTab({ accessToken: () => token });
        for (const { area, kind } of PAIRS) await client.kinds[kind].create({ area });
        if (matched.length === 0) {
          await expect(client.sync()).rejects.toMatchObject({ code: "unauthorized" });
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
    },
  );
  await fc.assert(property);
});
