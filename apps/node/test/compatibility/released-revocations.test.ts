import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { connect, openReplica } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { REVOCATION_RELEASES } from "../released/releases.js";
import { PERSON_UUID, ROLE_KINDS, type StoredRevocation } from "../released/shown-revoked.js";
import { unpackReleased } from "../testing/released-node.js";

describe.each(REVOCATION_RELEASES)("a stored removal and a former server UUID from release %s", (release) => {
  const connectNodes = async () => {
    const { lostToken, shownAt }: StoredRevocation = JSON.parse(
      readFileSync(new URL(`../released/${release}/revoked.json`, import.meta.url), "utf8"),
    );
    vi.useFakeTimers({ toFake: ["Date"], now: new Date(shownAt), shouldAdvanceTime: true });
    const directory = await unpackReleased(release, "revoked-nodes");
    const open = (name: string) => openReplica({ storage: lmdbStorage(join(directory, name)), kinds: ROLE_KINDS });
    const [granter, revoker] = [await open("granter"), await open("revoker")];
    onTestFinished(async () => {
      await Promise.all([granter.close(), revoker.close()]);
      vi.useRealTimers();
      await rm(directory, { recursive: true });
    });
    expect((await granter.kinds.person.get(PERSON_UUID))?.attributes.roles).toContain("admin");
    connect(granter, revoker);
    await Promise.all([granter.waitFor(revoker.token()), revoker.waitFor(granter.token())]);
    return { granter, revoker, lostToken };
  };

  it("revokes the grant that the node had not seen", async () => {
    const { granter, revoker } = await connectNodes();
    for (const node of [granter, revoker]) {
      expect((await node.kinds.person.get(PERSON_UUID))?.attributes.roles).toEqual(["staff"]);
      expect((await node.verify()).problems).toEqual([]);
    }
  });

  it("does not report the write that the restore has lost as sent", async () => {
    const { revoker, lostToken } = await connectNodes();
    expect(await revoker.waitUntilSent()).toMatchObject({ kind: "sent" });
    expect(await outcomeOf(revoker.waitUntilSent({ token: lostToken, timeoutMs: 0 }))).toMatchObject({
      kind: "timeout",
    });
  });
});
