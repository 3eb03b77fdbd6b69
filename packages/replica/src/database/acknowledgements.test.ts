import { describe, expect, it } from "vitest";
import { Acknowledgements } from "./acknowledgements.js";

const SECOND_MICROS = 1_000_000;

describe("storing acknowledgements", () => {
  /** Acknowledges one more write, and returns whether the next commit stores the row. */
  const isStoredWith = (acknowledgements: Acknowledgements, clockMicros: number): boolean => {
    acknowledgements.observeProgress("repl://partner", { sequence: clockMicros });
    return acknowledgements.takeOperations({ clockMicros }).length > 0;
  };

  it("the acknowledgements row is stored at most once per second", () => {
    const acknowledgements = new Acknowledgements();
    const times = Array.from({ length: 25 }, (_, at) => (at * SECOND_MICROS) / 10);
    expect(times.filter((time) => isStoredWith(acknowledgements, time))).toEqual([0, SECOND_MICROS, 2 * SECOND_MICROS]);
  });

  it("the acknowledgements row is stored when the replica closes, if it has changed", () => {
    const acknowledgements = new Acknowledgements();
    expect([1, 2].map((time) => isStoredWith(acknowledgements, time))).toEqual([true, false]);
    expect(acknowledgements.takeOperations({ last: true, clockMicros: 3 })).toHaveLength(1);
    expect(acknowledgements.takeOperations({ last: true, clockMicros: 4 })).toEqual([]);
  });
});
