import type { Uuid } from "@concordat/replica";
import { describe, expect, it } from "vitest";
import { openImporting } from "./testing/importing-replica.js";

const repeated = (line: (at: number) => string): string => Array.from({ length: 600 }, (_, at) => line(at)).join("");
const NOTE = "x".repeat(500);
const CSV = `id,zip,note\n${repeated((at) => `${at},40000,${NOTE}\n`)}`;
const LDIF = repeated((at) => `dn: uid=${at}\nnote: ${NOTE}\n\n`);

it.each([
  ["a cell of another type", `${CSV}600,05408,\n`, "line 602 has"],
  ["an open quote", `${CSV}600,1,"cut\n`, "line 602 starts"],
  ["too many cells", `${CSV}600,1,a,b\n`, "line 602 has"],
  ["invalid JSON", `${repeated((at) => `{"attributes":{"id":${at},"note":"${NOTE}"}}\n`)}{oops\n`, "line 601 is"],
  ["a change record", `${LDIF}dn: uid=a\nchangetype: delete\n`, "line 1,801 starts"],
  ["a tombstone", `${LDIF}dn: uid=a\nobjectclass: nsTombstone\n`, "line 1,801 starts an entry with the replication"],
  ["a change number", `${LDIF}dn: uid=a\ncn;lang-de;vu\n csn-67f7: a\n`, "replication state"],
  ["a deleted value", `${LDIF}dn: uid=a\nmember;vdcsn-67f7;deleted: uid=b\n`, "replication state"],
])("a file that ends with %s writes nothing", async (_, file, message) => {
  const { load, replica } = await openImporting();
  await expect(load(file, {})).rejects.toThrow(message);
  expect(await replica.count()).toBe(0);
});

it("an LDIF file may have other attribute options, and may mention replication in its values", async () => {
  const { load } = await openImporting();
  const file = "dn: uid=a\ncn;lang-de: a\ndescription: cn;vucsn-1: nsTombstone\nentryCSN: 1\nnsUniqueId: 1\n";
  expect(await load(file, {})).toMatchObject({ created: 1 });
});

describe("a row with the UUID of an entry of another kind", () => {
  const uuids = [1, 2, 3].map((digit) => `${digit}1111111-1111-4111-8111-111111111111` as Uuid);
  const linesOf = (line: (uuid: string) => string): string => uuids.map((uuid) => `${line(uuid)}\n`).join("");
  const openWithUser = async () => {
    const importing = await openImporting();
    for (const [at, kind] of [{}, { kind: "profile" }, { kind: "user" }].entries())
      await importing.replica.create({ ...kind, name: "Ann" }, { uuid: uuids[at] as Uuid });
    return importing;
  };

  it.each([
    ["--kind", `uuid,name\n${linesOf((uuid) => `${uuid},annie`)}`, { kind: "profile" }],
    ["a kind column", `uuid,kind,name\n${linesOf((uuid) => `${uuid},profile,annie`)}`, {}],
    ["JSON", linesOf((uuid) => JSON.stringify({ uuid, attributes: { kind: "profile", name: "annie" } })), {}],
    ["LDIF", linesOf((uuid) => `dn: cn=${uuid}\nentryUUID: ${uuid}\nname: annie\n`), { kind: "profile" }],
  ])("needs --replace with %s", async (_, file, options) => {
    const { content, load, values } = await openWithUser();
    const before = await content();
    await expect(load(file, options)).rejects.toMatchObject({
      message: expect.stringMatching(new RegExp(`${uuids[2]}.*"user".*Nothing was imported`)),
      remedy: expect.stringContaining("--replace"),
    });
    expect(await content()).toEqual(before);
    await load(file, { ...options, replace: true });
    expect(await values("kind", "name")).toEqual(Array(3).fill("profile annie"));
  });

  it.each(["CSV", "NDJSON"] as const)("is an ordinary edit in a %s export", async (format) => {
    const { exported, load, values } = await openWithUser();
    await load((await exported(format)).replace("user", "guest"), {});
    expect(await values("kind")).toEqual(["guest", "profile"]);
  });
});
