import { type Measurement, mediansOf, perSecond } from "../report/measurement.js";
import { sampleAttributes } from "../sample/sample-entries.js";
import { endSubjects, type Remote, startSubject } from "../subject/start-subject.js";
import type { Subjects } from "../subject/subject-process.js";
import { text } from "../workload/workload.js";
import type { PeerName } from "./peer-replica.js";

interface PeerProfile {
  readonly name: PeerName;
  /** Describes how the library replicates, and which of Concordat's guarantees it lacks. */
  readonly terms: string;
  /**
   * The number of entries in a refresh. The sizes are chosen so that all libraries together take about half a minute.
   */
  readonly refreshed: number;
  /** The number of entries in the other workloads. */
  readonly entries: number;
  readonly changes: number;
  /**
   * The number of changes in the merge workload, or `undefined` if the library cannot merge changes purely in memory.
   */
  readonly mergedChanges?: number;
}

const IN_MEMORY = "no network, not durable, not encrypted";

const PEERS: readonly PeerProfile[] = [
  { name: "PouchDB", terms: "over HTTP, not durable, not encrypted", refreshed: 1_000, entries: 500, changes: 250 },
  { name: "Yjs", terms: IN_MEMORY, refreshed: 3_000, entries: 1_500, changes: 1_500, mergedChanges: 6_000 },
  { name: "Loro", terms: IN_MEMORY, refreshed: 3_000, entries: 1_500, changes: 1_500, mergedChanges: 6_000 },
];

/**
 * Two replicas of another library, in separate processes. The transport is measured only if the library includes one.
 */
class Pair {
  readonly left: Remote<Subjects["peer"]> = startSubject("peer");
  readonly right: Remote<Subjects["peer"]> = startSubject("peer");
  readonly #name: PeerName;

  constructor(name: PeerName) {
    this.#name = name;
  }

  async fillLeft(count: number): Promise<void> {
    await this.left.open(this.#name);
    await this.left.fill(count);
  }

  /** Copies all entries from the left replica to a new right replica, and returns the time in milliseconds. */
  async refresh(): Promise<number> {
    await this.right.open(this.#name);
    const { ms, offer } = await this.left.offer();
    return ms + (await this.right.take(offer, true));
  }

  async expectEqual(): Promise<void> {
    if ((await this.left.digest()) !== (await this.right.digest())) throw new Error("The replicas did not converge.");
  }
}

type Measure = (pair: Pair, peer: PeerProfile) => Promise<{ readonly what: string; readonly perSecond: number }>;

const ofEachPeer =
  (measure: Measure, peers = PEERS) =>
  async (): Promise<readonly Measurement[]> => {
    const measurements: Measurement[] = [];
    for (const peer of peers) {
      const { what, perSecond: value } = await measure(new Pair(peer.name), peer);
      measurements.push({ subject: peer.name, what: `${what}, ${peer.terms}`, value, unit: "/s" });
      await endSubjects();
    }
    return measurements;
  };

export const peerRefresh = ofEachPeer(async (pair, { refreshed }) => {
  await pair.fillLeft(refreshed);
  const { ms } = await mediansOf(2, { ms: () => pair.refresh() });
  await pair.expectEqual();
  return { what: `refresh of ${text(refreshed)} entries`, perSecond: perSecond(refreshed, ms) };
});

export const peerPull = ofEachPeer(async (pair, { entries, changes }) => {
  await pair.fillLeft(entries);
  await pair.refresh();
  const { ms } = await mediansOf(2, {
    ms: async (round) => {
      await pair.left.change({ from: 0, count: changes, attribute: "city", value: `round ${round}` });
      const { ms, offer } = await pair.left.offer(await pair.right.seen());
      return ms + (await pair.right.take(offer));
    },
  });
  await pair.expectEqual();
  const what = `pull of ${text(changes)} changed attributes, of ${text(entries)} entries`;
  return { what, perSecond: perSecond(changes, ms) };
});

export const peerBothWays = ofEachPeer(async (pair, { name, entries, changes }) => {
  const { left, right } = pair;
  await pair.fillLeft(entries);
  await pair.refresh();
  const { ms } = await mediansOf(2, {
    ms: async (round) => {
      await left.change({ from: 0, count: changes, attribute: "city", value: `left ${round}` });
      await right.change({ from: 0, count: changes, attribute: "phone", value: `right ${round}` });
      const toRight = await left.offer(await right.seen());
      const toLeft = await right.offer(await left.seen());
      const [leftMs, rightMs] = await Promise.all([left.take(toLeft.offer), right.take(toRight.offer)]);
      return Math.max(toLeft.ms + leftMs, toRight.ms + rightMs);
    },
  });
  await pair.expectEqual();
  const what = `${text(changes)} concurrent changes per side, in ${text(entries)} entries`;
  const winners = name === "PouchDB" ? ", whole-document winner" : "";
  return { what: `${what}${winners}`, perSecond: perSecond(2 * changes, ms) };
});

const ATTRIBUTES = Object.keys(sampleAttributes(0));

/** Measures merging all changes as one update. This is the best case, because separate updates take longer. */
export const peerMerge = ofEachPeer(
  async (pair, { entries, mergedChanges = 0 }) => {
    const { left, right } = pair;
    const { ms } = await mediansOf(2, {
      ms: async () => {
        await pair.fillLeft(entries);
        await pair.refresh();
        for (let done = 0; done < mergedChanges; done += entries) {
          const attribute = ATTRIBUTES[(done / entries) % ATTRIBUTES.length] as string;
          await right.change({ from: 0, count: entries, attribute, value: `changed ${done}` });
        }
        const { offer } = await right.offer(await left.seen());
        return left.take(offer);
      },
    });
    await pair.expectEqual();
    const what = `merge of ${text(mergedChanges)} single-attribute changes into ${text(entries)} entries, in one update`;
    return { what, perSecond: perSecond(mergedChanges, ms) };
  },
  PEERS.filter(({ mergedChanges }) => mergedChanges !== undefined),
);
