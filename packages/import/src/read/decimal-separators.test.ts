import type { Uuid } from "@concordat/replica";
import { describe, expect, it } from "vitest";
import type { FileImportOptions } from "./import-file.js";
import { openImporting } from "./testing/importing-replica.js";

const BOOTS = { kind: "boot", key: "sku" };

describe("the decimal separator of a comma-separated file", () => {
  it.for(["1.250", '"1,250"', "-12.500"])("is not taken from another column to read %s", async (weight) => {
    const { load, replica } = await openImporting();
    const file = `sku,sizes,kg\nA1,38,2\nB2,"38,40",${weight}\n`;
    await expect(load(file, BOOTS)).rejects.toMatchObject({
      message: expect.stringMatching(/"kg".*"sizes"/),
      remedy: expect.stringMatching(/--decimal comma.*--text .?sizes/s),
    });
    expect(await replica.count()).toBe(0);
  });

  it("is accepted from the advised flags", async () => {
    const file = 'sku,sizes,kg\nA1,"38,40",1.250\n';
    const [lists, numbers] = [await openImporting(), await openImporting()];
    await lists.load(file, { ...BOOTS, text: ["sizes"], decimal: "point" });
    await numbers.load(file, { ...BOOTS, decimal: "comma" });
    expect(await lists.values("sizes", "kg")).toEqual(["38,40 1.25"]);
    expect(await numbers.values("sizes", "kg")).toEqual(["38.4 1250"]);
  });

  it("is detected in each column that has decimal commas of its own", async () => {
    const { load, values } = await openImporting();
    const { warnings } = await load('sku,price,kg,stock\nA1,"4,80",1.250,7\nB2,12,"2,5",8\n', BOOTS);
    expect(await values("price", "kg", "stock")).toEqual(["12 2.5 8", "4.8 1250 7"]);
    expect(warnings).toEqual([expect.stringMatching(/"4,80".*--text/)]);
  });

  it("does not matter for a column that the database has as strings", async () => {
    const { load, values } = await openImporting({ boot: { version: { type: "string" } } });
    await load('sku,price,version\nA1,"4,80",1.250\n', BOOTS);
    expect(await values("price", "version")).toEqual(["4.8 1.250"]);
  });

  it("is also checked after the rows from which it was detected", async () => {
    const { load, values } = await openImporting();
    const start = `sku,sizes,kg,note\nA1,"38,40",1,${"x".repeat(400_000)}\nA2,"38,40",1,${"x".repeat(400_000)}\n`;
    const file = start.replace("\n", '\nA0,"38,40",1,\n');
    await expect(load(`${file}B2,38,1.250,\n`, BOOTS)).rejects.toMatchObject({
      remedy: expect.stringContaining("--decimal"),
    });
    await load(`${file}B1,38,"2,5",\nB2,38,1.250,\n`, BOOTS);
    expect(await values("sku", "kg")).toEqual(["A0 1", "A1 1", "A2 1", "B1 2.5", "B2 1250"]);
  });

  it("is not taken from another column to read a foreign key", async () => {
    const { load } = await openImporting();
    await load("id,name\n1,One\n1000,Thousand\n", { kind: "maker", key: "id" });
    await expect(
      load('sku,sizes,maker\nA1,"38,40",1.000\n', { ...BOOTS, reference: ["maker=maker.id"] }),
    ).rejects.toMatchObject({ remedy: expect.stringContaining("--decimal") });
  });
});

describe.for([",", ";"])("a column of lists in a file that is separated by %s", (separator) => {
  const fileWith = (weight: string): string =>
    ["sku|digits|kg", `A1|"2,2,4"|${weight}`, 'B2|"2,2"|3', ""].join("\n").replaceAll("|", separator);

  it("does not suggest a decimal comma", async () => {
    const { load } = await openImporting();
    await expect(load(fileWith("1.250"), BOOTS)).rejects.toMatchObject({
      remedy: expect.stringContaining("--decimal"),
    });
  });

  it("does not contradict the decimal points of another column", async () => {
    const { load, values } = await openImporting();
    await load(`${fileWith("1.250")}C3${separator}${separator}0.5\n`, BOOTS);
    expect(await values("kg", "digits")).toEqual(["0.5 ", "1.25 2,2,4", "3 2,2"]);
  });
});

describe.for([
  ["point", ".", ","],
  ["comma", ",", "."],
] as const)("a cell with two readings in an export with a decimal %s", ([decimal, own, other]) => {
  /** Exports a weight of 7,777 after `rowsBefore` long rows. `type` replaces that cell, and imports the file. */
  const openExport = async (rowsBefore = 0, firstKg = 0.5) => {
    const { exported, load, replica } = await openImporting();
    const uuidAt = (at: number) => `00000000-0000-4000-8000-${String(at).padStart(12, "a")}` as Uuid;
    await replica.create({ kg: firstKg, name: "Tea" }, { uuid: "00000000-0000-4000-8000-000000000000" as Uuid });
    for (let at = 0; at < rowsBefore; at += 1)
      await replica.create({ kg: at === rowsBefore - 1 ? 2.5 : 2, name: "x".repeat(300_000) }, { uuid: uuidAt(at) });
    const uuid = await replica.create({ kg: 7_777, name: "Rice" }, { uuid: uuidAt(9) });
    const file = await exported("CSV", decimal);
    const type = async (cell: string, options: FileImportOptions = {}, former = /(?<=[,;])7777(?=[,;])/) => {
      await load(file.replace(former, `"${cell}"`), options);
      return (await replica.get(uuid))?.attributes;
    };
    return { file, load, replica, type };
  };
  const REJECTION = { remedy: expect.stringContaining("--decimal") };

  it.for([
    [0, 0.5],
    [5, 0.5],
    [5, 1],
  ])("is rejected with the other separator, after %i long rows and the weight %d", async ([rowsBefore, firstKg]) => {
    const { type } = await openExport(rowsBefore, firstKg);
    await expect(type(`1${other}126`)).rejects.toMatchObject(REJECTION);
    expect(await type(`1${own}126`)).toMatchObject({ kg: 1.126 });
  });

  it("is rejected in a new row", async () => {
    const { file, load, replica } = await openExport();
    const row = ["", `"-1${other}126"`, "Salt", ""].join(decimal === "comma" ? ";" : ",");
    await expect(load(file + row, {})).rejects.toMatchObject(REJECTION);
    expect(await replica.count()).toBe(2);
  });

  it("is read as the advised flag says", async () => {
    const { type } = await openExport(0, 1.125);
    expect(await type(`1${other}126`, { decimal })).toMatchObject({ kg: 1_126 });
    const opposite = decimal === "comma" ? "point" : "comma";
    expect(await (await openExport()).type(`1${other}126`, { decimal: opposite })).toMatchObject({ kg: 1.126 });
  });

  it("is unedited if a spreadsheet has only added a thousands separator", async () => {
    expect(await (await openExport()).type(`7${other}777`)).toMatchObject({ kg: 7_777 });
  });

  /** Exports `weights` after `rowsBefore` long rows. `save` gives those that end in 5 a separator, and imports them. */
  const openWeights = async (weights: readonly number[], rowsBefore = 0) => {
    const { exported, load, replica } = await openImporting();
    const uuidAt = (at: number) => `00000000-0000-4000-8000-${String(at).padStart(12, "a")}` as Uuid;
    for (let at = 0; at < rowsBefore; at += 1)
      await replica.create({ kg: 2, name: "x".repeat(300_000) }, { uuid: uuidAt(at) });
    for (const [at, kg] of weights.entries()) await replica.create({ kg }, { uuid: uuidAt(rowsBefore + at) });
    const file = await exported("CSV", decimal);
    const cells = new RegExp(`(?<=[,;])(\\d)[${own}](\\d25|5)0?(?=[,;])`, "g");
    return (sign: string, options: FileImportOptions = {}) => load(file.replace(cells, `"$1${sign}$2"`), options);
  };

  it.for([
    [[1.125], 0],
    [[1.125, 2.625, 3.333], 0],
    [[1.125], 5],
  ] as const)("is rejected if only the separator of %j has changed, after %i long rows", async ([weights, rows]) => {
    const save = await openWeights(weights, rows);
    const opposite = decimal === "comma" ? "point" : "comma";
    const rejection = { remedy: expect.stringMatching(new RegExp(`--decimal ${opposite}.*1125`, "s")) };
    for (const options of [{}, { decimal }]) await expect(save(other, options)).rejects.toMatchObject(rejection);
    expect(await save(other, { decimal: opposite })).toMatchObject({ updated: 0 });
  });

  it.for([0, 5])("is unedited if a spreadsheet has only saved the file, after %i long rows", async (rowsBefore) => {
    expect(await (await openWeights([1.125, 2.625], rowsBefore))(own)).toMatchObject({ updated: 0 });
    expect(await (await openWeights([0.5, 1.125], rowsBefore))(other)).toMatchObject({ updated: 0 });
  });

  it("is ambiguous if all of several numbers have the other separator, because each may have been retyped", async () => {
    await expect((await openWeights([1.125, 2.625]))(other)).rejects.toThrow("ambiguous number");
  });

  it("is accepted in a column of strings", async () => {
    const { type } = await openExport();
    expect(await type(`1${other}126`, {}, /Rice/)).toMatchObject({ name: `1${other}126` });
  });
});
