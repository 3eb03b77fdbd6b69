import type { Channel } from "@concordat/protocol";
import type { Replica } from "@concordat/replica";
import type { ReleasedLibrary } from "./released-program.js";

export interface ReplicaOfLibrary {
  readonly name: string;
  readonly library: ReleasedLibrary;
  readonly replica: Replica;
}

/** Connects replicas from two versions of the library. Only bytes pass between them. */
export const dialBetween = (consumer: ReplicaOfLibrary, supplier: ReplicaOfLibrary): Channel => {
  const partners = { partners: [`repl://${supplier.name}`, `repl://${consumer.name}`] as const };
  const [near, nearWire] = consumer.library.protocol.channelPair(partners);
  const [farWire, far] = supplier.library.protocol.channelPair(partners);
  void forward(nearWire, farWire);
  void forward(farWire, nearWire);
  void supplier.replica.accept(far);
  return near;
};

const forward = async (from: Channel, to: Channel): Promise<void> => {
  try {
    for (let frame = await from.receive(); frame; frame = await from.receive()) await to.send([frame]);
  } catch {
    // Closing the channel below tells the partner that the stream has ended.
  }
  await to.close();
};
