import type { KindReplica } from "../index.js";
import type { TestNode } from "./test-topology.js";

/** Returns the typed kinds of a node that was opened with the kinds `All`. */
export const kindsAt = <All>({ replica }: TestNode): KindReplica<All>["kinds"] =>
  (replica as unknown as KindReplica<All>).kinds;
