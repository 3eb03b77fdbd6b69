import { sameBytes, UUID_BYTES } from "@concordat/crdt";
import { feedKey, NUMBER_BYTES, numberOfKey, quietKey, readNumber, SPACES } from "../../database/key-space.js";
import { NOT_IN_FEED } from "../../database/rows.js";
import { pagesOf } from "../../database/snapshot-reads.js";
import type { Verification } from "./derived-rows.js";

/** Checks that each write that is hidden from readers of the feed leads to its entry's last real change. */
export const checkQuietRows = async ({ report, snapshot }: Verification): Promise<void> => {
  let unpaired = 0;
  for await (const rows of pagesOf(snapshot, SPACES.quiet)) {
    const writes = rows.filter(({ value }) => value.length === NUMBER_BYTES);
    const changes = rows.filter(({ value }) => value.length === UUID_BYTES);
    if (writes.length + changes.length < rows.length) report("Malformed quiet row: its value has an invalid length.");
    const listed = await snapshot.getMany(writes.map(({ key }) => feedKey(numberOfKey(key))));
    const kept = await snapshot.getMany(writes.map(({ value }) => quietKey(readNumber(value, 0))));
    unpaired += changes.length;
    for (const [at, { key, value }] of writes.entries()) {
      const [uuid, keptUuid, hasChange] = [listed[at], kept[at], readNumber(value, 0) !== NOT_IN_FEED];
      if (keptUuid) unpaired -= 1;
      if (uuid === undefined || (hasChange && !(keptUuid && sameBytes(uuid, keptUuid))))
        report(`The quiet row of feed number ${numberOfKey(key)} does not lead to the last change of its entry.`);
    }
  }
  if (unpaired > 0) report(`${unpaired} quiet rows keep an entry at a feed number that it has left.`);
};
