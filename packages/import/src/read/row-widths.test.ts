import { expect, it } from "vitest";
import { openImporting } from "./testing/importing-replica.js";

it.each([2, 5, 30])("names the first line with an unquoted separator, if one in %i rows has one", async (every) => {
  const { load, values } = await openImporting();
  const rows = Array.from({ length: 30 }, (_, id) => `${id},${(id + 1) % every ? "Lane" : "Quay, north"},4000,Porto\n`);
  await expect(load(`id,street,postcode,town\n${rows.join("")}`, {})).rejects.toMatchObject({
    message: expect.stringContaining(`line ${every + 1} `),
    remedy: expect.stringContaining("unquoted separator"),
  });
  expect(await values("id")).toEqual([]);
});

it("warns about rows of unequal width if a name was added to the header row", async () => {
  const file = "id,street,town,extra\n1,Lane,Porto\n2,Quay, north,Porto\n";
  const { load } = await openImporting();
  await expect(load(file.replaceAll("Porto", "4000"), {})).rejects.toThrow(/line 3 has more cells/);
  expect((await load(file, {})).warnings).toEqual([expect.stringMatching(/line 3 .*unquoted separator/)]);
});
