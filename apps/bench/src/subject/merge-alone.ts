import { type EntryState, mergeEntry } from "@concordat/crdt";
import { timeOf } from "../report/measurement.js";
import { sampleChange, sampleState } from "../sample/sample-states.js";

/** Returns the time in milliseconds to merge changes in memory. Each change sets one of eight attributes. */
export const merge = (entries: number, changes: number): Promise<number> => {
  const states = Array.from({ length: entries }, (_, index) => sampleState(index));
  const incoming = Array.from({ length: changes }, (_, index) => sampleChange(index, states));
  return timeOf(async () => {
    for (const [index, change] of incoming.entries())
      states[index % entries] = mergeEntry(states[index % entries] as EntryState, change);
  });
};
