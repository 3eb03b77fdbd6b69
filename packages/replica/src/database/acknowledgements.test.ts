import { describe, expect, it } from "vitest";
import { Acknowledgements } from "./acknowledgements.js";

const SECOND_MICROS = 1_000_000;

describe("the row of acknowledgements", () => {
  /** Acknowledges one more write, and returns whether the next commit stores the row. */
  const isStoredWith = (acknowledgements: Acknowledgements, clockMicros: number): boolean => {
    acknowledgements.observeProgress("repl://partner", { sequence: clockMicros });
    return acknowledgements.takeOperations({ clockMicros }).length > 0;
  };

  it("is stored with at most one commit per second", () => {
    const acknowledgements = new Acknowledgements();
    const times = Array.from({ length: 25 }, (_, at) => (at * SECOND_MICROS) / 10);
    expect(times.filter((time) => isStoredWith(acknowledgements, time))).toEqual([0, SECOND_MICROS, 2 * SECOND_MICROS]);
  });

  it("is stored when the replica closes, unless it is unchanged", () => {
    const acknowledgements = new Acknowledgements();
    expect([1, 2].map((time) => isStoredWith(acknowledgements, time))).toEqual([true, false]);
    expect(acknowledgements.takeOperations({ last: true, clockMicros: 3 })).toHaveLength(1);
    expect(acknowledgements.takeOperations({ last: true, clockMicros: 4 })).toEqual([]);
  });
});
