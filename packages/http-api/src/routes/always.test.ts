import { describe, expect, it } from "vitest";
import { openApi } from "../testing/api-under-test.js";

const attributes = { tags: { remove: ["absent"] } };

describe.each(["route", "transaction"])("always in a modify %s", (via) => {
  const open = async () => {
    const { send, create, replica } = await openApi({ attributes: { tags: { merge: "set" } } });
    const { uuid } = await create({ tags: ["x"] });
    /** Returns the status, and whether the request stored anything. */
    const modify = async (body: object): Promise<[number, boolean]> => {
      const before = replica.token();
      const { status } = await (via === "route"
        ? send("POST", `/v1/entries/${uuid}/modify`, body)
        : send("POST", "/v1/transactions", { operations: [{ op: "modify", uuid, ...body }] }));
      return [status, replica.token() !== before];
    };
    return modify;
  };

  it("stores a write that changes nothing", async () => {
    const modify = await open();
    expect(await modify({ attributes })).toEqual([200, false]);
    expect(await modify({ attributes, always: false })).toEqual([200, false]);
    expect(await modify({ attributes, always: true })).toEqual([200, true]);
  });

  it.each([
    [{ attributes, always: "true" }, 422],
    [{ attributes, always: true, seen: { tags: ["x"] } }, 422],
    [{ attributes: { tags: ["y"] }, always: true }, 422],
  ])("rejects %j", async (body, status) => {
    const modify = await open();
    expect(await modify(body)).toEqual([status, false]);
  });
});
