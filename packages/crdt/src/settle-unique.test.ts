import { describe, expect, test } from "vitest";
import { randomUuid, type ServerUuid, settleUnique, type UniqueClaim, type Uuid } from "./index.js";

const uuid = <U extends Uuid | ServerUuid = Uuid>(seed: number): U => randomUuid<U>(new Uint8Array(16).fill(seed));

const claim = (entry: number, ts: number, server = 1): UniqueClaim => ({
  uuid: uuid(entry),
  changeId: { ts, server: uuid<ServerUuid>(server) },
});

describe("the 'earliest' policy", () => {
  test("awards a unique value to the earliest claim, and lists the masked claims newest first", () => {
    const [first, second, third] = [claim(3, 10), claim(1, 20), claim(2, 30)];
    expect(settleUnique([second, third, first], "earliest")).toEqual({ holder: first, masked: [third, second] });
  });

  test("breaks a timestamp tie between unique claims in favor of the lower server UUID", () => {
    const [lower, higher] = [claim(2, 10, 1), claim(1, 10, 2)];
    expect(settleUnique([higher, lower], "earliest")).toEqual({ holder: lower, masked: [higher] });
  });

  test("breaks a tie between unique claims from one transaction in favor of the lower entry UUID", () => {
    const [lower, higher] = [claim(1, 10), claim(2, 10)];
    for (const claims of [
      [higher, lower],
      [lower, higher],
    ])
      expect(settleUnique(claims, "earliest")).toEqual({ holder: lower, masked: [higher] });
  });
});

describe("the 'all' policy", () => {
  test("masks a unique value in every entry if several entries claim it", () => {
    const [first, second] = [claim(1, 10), claim(2, 20)];
    expect(settleUnique([first, second], "all")).toEqual({ holder: undefined, masked: [second, first] });
  });
});

describe.each(["earliest", "all"] as const)("the %s policy without a conflict", (policy) => {
  test("lets a single claim keep its unique value", () => {
    expect(settleUnique([claim(1, 10)], policy)).toEqual({ holder: claim(1, 10), masked: [] });
  });

  test("returns no holder if there are no claims", () => {
    expect(settleUnique([], policy)).toEqual({ holder: undefined, masked: [] });
  });
});
