import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { connect, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { PERSON_UUID, ROLE_KINDS, type StoredRevocation } from "./shown-revoked.js";

/**
 * Creates the nodes `granter` and `revoker` in `directory`. While they were disconnected, the first node granted the
 * role "admin", and the second node then revoked that role. The second node has also been restored, and
 * has lost a write of its former server UUID.
 */
export const makeRevocation = async (directory: string): Promise<StoredRevocation> => {
  const open = (name: string) => openReplica({ storage: lmdbStorage(join(directory, name)), kinds: ROLE_KINDS });
  const [granter, revoker] = [await open("granter"), await open("revoker")];
  await granter.kinds.person.create({ roles: ["staff"] }, { uuid: PERSON_UUID });
  const link = connect(granter, revoker);
  await revoker.waitFor(granter.token());
  link.disconnect();

  await granter.kinds.person.modify(PERSON_UUID, { roles: { add: ["admin"] } });
  const backup = await buffer(revoker.backup());
  await revoker.kinds.person.modify(PERSON_UUID, { roles: { add: ["lost"] } });
  const lostToken = revoker.token();
  await revoker.restore({ backup: Readable.from([backup]), discardLocalChanges: true });
  await revoker.kinds.person.modify(PERSON_UUID, { roles: { remove: ["admin"] } });

  await Promise.all([granter.close(), revoker.close()]);
  return { shownAt: new Date().toISOString(), lostToken };
};
