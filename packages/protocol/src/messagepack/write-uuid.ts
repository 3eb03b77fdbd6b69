import { type DomainUuid, type ServerUuid, UUID_BYTES, type Uuid, writeUuid } from "@concordat/crdt";
import type { ByteWriter } from "./byte-writer.js";

const bytes = new Uint8Array(UUID_BYTES);

/** Writes a UUID as binary. This is no method of the writer, because browsers load that class and never need it. */
export const writeUuidTo = (writer: ByteWriter, uuid: Uuid | ServerUuid | DomainUuid): void => {
  writeUuid(uuid, bytes);
  writer.binary(bytes);
};
