import * as fc from "fast-check";
import { expect, test } from "vitest";
import { compareChangeIds, randomUuid, type ServerUuid, settleUnique, type UniqueClaim, type Uuid } from "./index.js";

const uuid = <U extends Uuid | ServerUuid>(seed: number): U => randomUuid<U>(new Uint8Array(16).fill(seed));

/** Generates claims by different entries, with few distinct timestamps and servers so that ties are common. */
const claims: fc.Arbitrary<UniqueClaim[]> = fc.uniqueArray(
  fc
    .record({ entry: fc.nat(9), ts: fc.nat(2), server: fc.nat(1) })
    .map(({ entry, ts, server }) => ({ uuid: uuid<Uuid>(entry), changeId: { ts, server: uuid<ServerUuid>(server) } })),
  { selector: (claim) => claim.uuid, maxLength: 6 },
);

const shuffled = claims.chain((some) =>
  fc.shuffledSubarray(some, { minLength: some.length }).map((others) => [some, others] as const),
);

const policy = fc.constantFrom("earliest", "all");

test("resolves claims to a unique value identically in any order", async () => {
  await fc.assert(
    fc.property(shuffled, policy, ([some, others], chosen) => {
      expect(settleUnique(others, chosen)).toEqual(settleUnique(some, chosen));
    }),
  );
});

test("reports each claim to a unique value exactly once, as the holder or as masked, and modifies no input", async () => {
  await fc.assert(
    fc.property(claims, policy, (some, chosen) => {
      const before = [...some];
      const { holder, masked } = settleUnique(some, chosen);
      const settled = [...(holder ? [holder] : []), ...masked];
      expect(settled).toHaveLength(some.length);
      expect(new Set(settled)).toEqual(new Set(some));
      expect(some).toEqual(before);
    }),
  );
});

test("with the 'earliest' policy, only the oldest claim keeps the unique value", async () => {
  await fc.assert(
    fc.property(claims, (some) => {
      const { holder, masked } = settleUnique(some, "earliest");
      expect(holder === undefined).toBe(some.length === 0);
      expect(masked).toHaveLength(Math.max(0, some.length - 1));
      for (const claim of masked) if (holder) expect(compareChangeIds(holder.changeId, claim.changeId)).toBeLessThan(1);
    }),
  );
});

test("with the 'all' policy, a claim keeps the unique value only if it is uncontested", async () => {
  await fc.assert(
    fc.property(claims, (some) => {
      const { holder, masked } = settleUnique(some, "all");
      expect(holder).toEqual(some.length === 1 ? some[0] : undefined);
      expect(masked).toHaveLength(some.length > 1 ? some.length : 0);
    }),
  );
});

test("lists masked claims newest first", async () => {
  await fc.assert(
    fc.property(claims, policy, (some, chosen) => {
      const { masked } = settleUnique(some, chosen);
      for (const [index, claim] of masked.slice(1).entries()) {
        const before = masked[index] as UniqueClaim;
        const order = compareChangeIds(before.changeId, claim.changeId);
        expect(order > 0 || (order === 0 && before.uuid > claim.uuid)).toBe(true);
      }
    }),
  );
});
