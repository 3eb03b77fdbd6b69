import type { Uuid } from "@concordat/replica";
import { firstIndex } from "@concordat/replica/portable/internal";
import type { Item, PartContent } from "./part.js";

/** Sorts after every UUID. */
export const NO_END = "g";

/** A part of which the client has only the entries up to `cursor`. */
export interface Download {
  readonly part: PartContent;
  readonly cursor: string;
}

/**
 * Returns the UUID before which a page ends in all of these parts. A client stores the entries of all areas in the
 * order of their UUIDs, so sending one part after another would make it rewrite its whole store for each page.
 */
export const findPageEnd = (downloads: readonly Download[], pageBytes: number): string => {
  if (downloads.reduce((sum, { part }) => sum + part.length, 0) <= pageBytes) return NO_END;
  const headOf = ({ due, next }: Queue): string => due[next] ?? NO_END;
  // The queue with the least UUID is always the last one.
  const queues = downloads
    .map(({ cursor, part }): Queue => ({ part, due: part.uuidsAfter(cursor), next: 0 }))
    .sort((one, other) => (headOf(one) < headOf(other) ? 1 : -1));
  for (let [bytes, queue] = [0, queues.pop()]; queue && headOf(queue) !== NO_END; queue = queues.pop()) {
    const [uuid, isFirst] = [headOf(queue) as Uuid, bytes === 0];
    bytes += (queue.part.itemOf(uuid) as Item).length;
    if (bytes > pageBytes && !isFirst) return uuid;
    queue.next += 1;
    const head = headOf(queue);
    const place = firstIndex(queues, (other) => headOf(other) > head);
    queues.splice(place, 0, queue);
  }
  return NO_END;
};

interface Queue {
  readonly part: PartContent;
  readonly due: readonly Uuid[];
  next: number;
}
