import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defineKinds, lmdbStorage, openReplica, serve } from "concordat";
import { expect, onTestFinished, test } from "vitest";
import { z } from "zod";
import { startNode } from "../src/directory-node.js";
import { findFreeOrigin } from "../src/local-cluster.js";
import { fillEntry } from "./memory-node.js";
import { revokeLocally } from "./revocation.js";

const name = { type: z.string().regex(/^[a-z][a-z0-9._-]{0,63}$/), required: true, unique: true } as const;

/** The schema of this example in version 1.3. */
const kinds = defineKinds({
  person: {
    name,
    memberOf: { merge: "set", reference: "group" },
    sshKeys: { merge: "map", type: "string" },
    passwordHash: { type: "string", history: false },
    disabled: { type: "boolean", default: false },
    sessionEpoch: { type: "string", default: "" },
    sessions: { merge: "map", type: z.object({ expiresAtMs: z.int(), securityStamp: z.string() }), history: false },
    attempts: { merge: "map", type: "integer", history: false },
  },
  group: { name, memberOf: { merge: "set", reference: "group" } },
});

/** A password that is not normalized, and its hash in the format of version 1.3. */
const PASSWORD = "cafe\u0301 au lait";
const HASH = "blQw4eUxEoVBuFPAyff/S0V1DMRx9EDKVrBpZAt+0I1HtpaDVkIrGnxBIgHKGaui";

test("a folder of version 1.3 keeps its certificate, groups and passwords, and a full entry can be disabled", async () => {
  const folder = await mkdtemp(join(tmpdir(), "directory-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const old = await openReplica({ storage: lmdbStorage(join(folder, "data")), kinds });
  const origin = await findFreeOrigin();
  const { certificate } = await serve(old, { directory: join(folder, "node"), origin });
  const staff = await old.kinds.group.create({ name: "staff" });
  const sshKeys = { laptop: "ssh-ed25519 AAAA", injected: "ssh-ed25519 AAAA\nssh-rsa BBBB" };
  const ann = await old.kinds.person.create({ name: "ann", passwordHash: HASH, memberOf: [staff], sshKeys });
  await fillEntry((id, securityStamp) =>
    old.kinds.person.modify(ann, { sessions: { set: { [id]: { expiresAtMs: 0, securityStamp } } } }),
  );
  await fillEntry((id) => old.kinds.person.modify(ann, { attempts: { set: { [id]: 0 } } }));
  await expect(old.kinds.person.modify(ann, { sessionEpoch: crypto.randomUUID() })).rejects.toThrow("limit");
  await old.close();

  const { admin, auth, close, network, read } = await startNode({ folder, origin, partnerWaitMs: 0 });
  onTestFinished(close);
  expect(network.certificate).toBe(certificate);
  const response = await read(new Request("http://localhost/people/ann"));
  expect(await response.json()).toMatchObject({ groups: [{ name: "staff" }], sshKeys: [sshKeys.laptop] });
  expect(await auth.logIn("ann", "cafe au lait")).toEqual({ kind: "rejected" });
  for (const form of ["NFD", "NFC"]) expect((await auth.logIn("ann", PASSWORD.normalize(form))).kind).toBe("accepted");
  await revokeLocally(admin.disable(ann));
  expect(await auth.logIn("ann", PASSWORD)).toEqual({ kind: "rejected" });
});
