import {
  type AttributeState,
  type ChangeId,
  type ServerList,
  type ServerUuid,
  TRACES,
  type Uuid,
  uuidFromBytes,
  type Value,
} from "@concordat/crdt";
import { writtenBytes } from "../messagepack/byte-writer.js";
import { itemEnd } from "../messagepack/item-end.js";
import { malformed } from "../messagepack/malformed.js";
import { takeValue } from "../messagepack/read-value.js";
import { isText } from "../messagepack/token.js";
import { decodeSeen } from "../messagepack/utf8.js";
import { viewOf } from "../messagepack/views.js";
import type { WireReader } from "../messagepack/wire-reader.js";
import { takeAttribute } from "./decode-entry.js";
import { ENTRY_UUID_OFFSET } from "./entry-record.js";
import { PlainRecord } from "./plain-record.js";
import type { AttributeName } from "./recurring-attributes.js";
import { takeBytes, takeRemovalStamp } from "./removal-stamp.js";

const TRACES_NAME = writtenBytes((writer) => writer.text(TRACES)).slice();

/** An entry in the common form: it is live, has no UUID conflict, and has only registers with a single value. */
export interface PlainEntry {
  readonly uuid: Uuid;
  readonly createdAt: ChangeId;
  /** The attributes, sorted by the UTF-8 bytes of their names. */
  readonly attributes: readonly PlainAttribute[];
}

/** An attribute of a plain entry, with its decoded value and the change that wrote it. */
export interface PlainAttribute {
  readonly name: string;
  readonly changeId: ChangeId;
  readonly value: Value;
}

/** Receives the fields of a plain entry as they are read, which avoids allocating intermediate objects. */
export interface PlainEntrySink {
  begin(createdAt: ChangeId): void;
  /**
   * Receives each attribute, sorted by the UTF-8 bytes of its name. Consecutive attributes with equal change IDs share
   * one `ChangeId` object.
   */
  attribute(name: AttributeName, changeId: ChangeId, value: Value): void;
  /**
   * Receives the changes in the entry's removal stamp, newest first, in the stamp's place among the attributes. If a
   * sink has this method, an entry with removed attributes counts as plain, and those attributes are skipped.
   *
   * @internal
   */
  removalStamp?(changeIds: readonly ChangeId[]): void;
  /**
   * Receives the name of each removed attribute that is skipped.
   *
   * @internal
   */
  removal?(name: AttributeName): void;
  /**
   * Receives the decoded state of any other attribute, such as a counter. If a sink has this method and `removalStamp`,
   * it receives every live entry that has no UUID conflict. The state's values are views of the record.
   *
   * @internal
   */
  state?(name: string, state: AttributeState): void;
}

/**
 * Decodes a validated record including its values. Returns `undefined` unless the entry is plain.
 *
 * @internal
 */
export const readPlainEntry = (record: Uint8Array, servers: ServerList): PlainEntry | undefined => {
  const attributes: PlainAttribute[] = [];
  let createdAt: ChangeId | undefined;
  const sink: PlainEntrySink = {
    begin: (changeId) => {
      createdAt = changeId;
    },
    attribute: (name, changeId, value) => void attributes.push({ name: name.text, changeId, value }),
  };
  if (!readPlainEntryTo(sink, servers, record) || createdAt === undefined) return undefined;
  return { uuid: uuidFromBytes<Uuid>(record, ENTRY_UUID_OFFSET), createdAt, attributes };
};

/**
 * Reads the validated record between `start` and `end` into `sink`, without keeping a reference to `bytes`. Returns
 * `false` if the entry is not plain, in which case `sink` may have received some of its attributes.
 *
 * @internal
 */
export const readPlainEntryTo = (
  sink: PlainEntrySink,
  servers: ServerList,
  bytes: Uint8Array,
  start = 0,
  end = bytes.length,
): boolean => {
  const entry = new PlainRecord(bytes, start, end);
  const { reader } = entry;
  let { server } = entry;
  let changeId: ChangeId = { ts: entry.micros, server: servers.at(server) as ServerUuid };
  const count = entry.attributes();
  if (count === undefined) return false;
  sink.begin(changeId);
  for (let left = count; left > 0; left -= 1) {
    const name = entry.next();
    if (name === undefined || !entry.hasValue) {
      if (sink.removalStamp === undefined) return false;
      if (name) {
        sink.removal?.(name);
        entry.end();
      }
      // Readers never see the traces. Their name usually sorts last, and finding their end then costs nothing.
      else if (left === 1 && sink.state && takeBytes(reader, TRACES_NAME)) reader.at = end;
      else if (!readRemovalStampTo(sink, servers, reader)) {
        if (sink.state === undefined) return false;
        const other = entry.otherName();
        if (other === TRACES) reader.at = itemEnd(bytes, reader.at, end);
        else sink.state(other, takeAttribute(reader, servers));
      }
      continue;
    }
    if (entry.micros !== changeId.ts || entry.server !== server) {
      server = entry.server;
      changeId = { ts: entry.micros, server: servers.at(server) as ServerUuid };
    }
    sink.attribute(name, changeId, isText(bytes[reader.at] as number) ? takeText(reader) : takeValue(reader));
    entry.end();
  }
  if (reader.at !== end) malformed("the record does not end at the expected offset", reader.at);
  return true;
};

const readRemovalStampTo = (sink: PlainEntrySink, servers: ServerList, reader: WireReader): boolean => {
  const stamp = takeRemovalStamp(reader);
  if (stamp)
    sink.removalStamp?.(stamp.map(({ micros, server }) => ({ ts: micros, server: servers.at(server) as ServerUuid })));
  return stamp !== undefined;
};

const takeText = (reader: WireReader): string => {
  const start = reader.knownText();
  return decodeSeen(viewOf(reader.bytes), reader.bytes, start, reader.at);
};
