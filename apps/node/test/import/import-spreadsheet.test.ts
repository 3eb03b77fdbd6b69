import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { EntryJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { installedProgram } from "../testing/installed-program.js";
import { editInCalc, type SheetEdit } from "../testing/libreoffice.js";
import { createNode } from "../testing/nodes.js";

const soffice = installedProgram("soffice", "libreoffice-calc", "a CSV file edited in a spreadsheet");

const RULES = `
[attributes.tags]
merge = "set"
[attributes.address]
merge = "map"
[attributes.stock]
merge = "counter"
`;

/** Values that a spreadsheet would reinterpret or truncate. */
const AWKWARD = {
  zip: "01067",
  version: "1.10",
  phone: "+41 44 668",
  formula: "=1+1",
  day: "2024-03-01",
  month: "Mar 1",
  time: "10:30",
  share: "5%",
  word: "true",
  note: 'two\nlines; "quoted", €',
  isActive: true,
  card: 4_901_540_000_000_123,
  third: 1 / 3,
  small: 0.000_001_5,
  thousand: 1.234,
  eighth: 0.125,
  tabs: "a\tb",
  photo: { $bytes: "aGk=" },
};

const person = (name: string) => ({
  ...AWKWARD,
  name,
  price: 2.5,
  stock: 10,
  tags: ["staff"],
  address: { town: "Lund", street: "Storgatan" },
});

const LOCALES = [
  ["english", "point"],
  ["german", "comma"],
] as const;

const uuidOf = (index: number): string => `00000000-0000-4000-8000-00000000000${index}`;
const ANNA = uuidOf(1);
const BO = uuidOf(2);
const CY = uuidOf(3);
const DORA = uuidOf(4);

it.skipIf(!soffice)(
  "only the edits are imported from an export that was edited in LibreOffice, and they can be undone",
  async () => {
    const node = await createNode();
    await node.editConfig((text) => text + RULES);
    await node.start();
    const content = async (): Promise<Record<string, object>> => {
      const entries = (await node.export())
        .trim()
        .split("\n")
        .map((line): EntryJson => JSON.parse(line));
      return Object.fromEntries(entries.map(({ uuid, attributes }) => [uuid, attributes]));
    };
    const people = Object.entries({ [ANNA]: "Anna", [BO]: "Bo", [CY]: "Cy", [DORA]: "Dora" });
    const lines = people.map(([uuid, name]) => JSON.stringify({ uuid, attributes: person(name) }));
    await node.runWith(lines.join("\n"), "import", "-");

    const edits: SheetEdit[] = [];
    for (const [language, decimal] of LOCALES) {
      const file = join(node.directory, `${language}.csv`);
      await writeFile(file, (await node.run("export", "--csv", "--decimal", decimal)).stdout);
      const typed: SheetEdit["typed"] = [
        [ANNA, "address.town", "Malmö"],
        [ANNA, "tags", '["staff","board"]'],
        [ANNA, "price", "3"],
        [ANNA, "phone", ""],
        [BO, "name", "Bosse"],
        [CY, "name", "Cyril"],
        [DORA, "stock", "12"],
      ];
      edits.push({ file, language, typed });
    }
    await editInCalc(soffice as string, node.directory, edits);

    await node.patch(ANNA, { tags: ["night", "staff"], address: { street: "Kyrkogatan" }, zip: null, stock: 7 });
    await node.patch(BO, { name: "Bob", price: 4, room: 12 });
    await node.remove(CY);
    await node.put({ name: "Eve" });
    const before = await content();
    const { phone: _, ...anna } = before[ANNA] as typeof AWKWARD;
    const address = { town: "Malmö", street: "Kyrkogatan" };

    for (const { file } of edits) {
      expect(await readFile(file, "utf8")).toContain("Malmö");
      const { exitCode, stderr } = await node.run("import", file, "--update", "stock");
      expect(exitCode, stderr).toBe(0);
      expect(await content()).toEqual({
        ...before,
        [ANNA]: { ...anna, address, tags: ["board", "night", "staff"], price: 3 },
        [DORA]: { ...before[DORA], stock: 12 },
      });
      expect(stderr).toContain('name keeps the value "Bob". The file has "Bosse"');
      expect(stderr).toContain("1 entry was deleted in the meantime");

      const [, printed = ""] = /To undo the import, run: concordat (.*)/.exec(stderr) ?? [];
      expect(await node.run(...printed.split(" "))).toMatchObject({ exitCode: 0 });
      expect(await content()).toEqual(before);
    }
  },
);

it.skipIf(!soffice)(
  "LibreOffice can sum exported numbers with three decimals, and its file needs a flag only for another separator",
  async () => {
    const node = await createNode();
    await node.start();
    // No other number in the file reveals the decimal separator.
    const weights = { [ANNA]: 1.125, [BO]: 12.202, [CY]: -2.327, [DORA]: 0 };
    // The sheet is sorted by descending `id`, which must not move the formula.
    const lines = Object.entries(weights).map(([uuid, kg], at) =>
      JSON.stringify({ uuid, attributes: { id: `parcel ${9 - at}`, kg } }),
    );
    await node.runWith(lines.join("\n"), "import", "-");
    const edits: SheetEdit[] = [];
    for (const [language, decimal] of LOCALES) {
      const file = join(node.directory, `${language}.csv`);
      await writeFile(file, (await node.run("export", "--csv", "--decimal", decimal)).stdout);
      edits.push({ file, language, typed: [[DORA, "kg", "=SUM(C2:C4)"]] });
    }
    await editInCalc(soffice as string, node.directory, edits);

    for (const [language, decimal] of LOCALES) {
      const file = join(node.directory, `${language}.csv`);
      const saved = /\b1\.125\b/.test(await readFile(file, "utf8")) ? "point" : "comma";
      const other = await createNode();
      await other.start();
      // The other separator could also be a thousands separator that somebody has typed.
      const flags = saved === decimal ? [] : ["--decimal", saved];
      if (flags.length > 0) expect((await other.run("import", file)).stderr).toContain(`1.125:  ${flags.join(" ")}`);
      const { exitCode, stderr } = await other.run("import", file, ...flags);
      expect(exitCode, stderr).toBe(0);
      for (const [uuid, kg] of Object.entries({ ...weights, [DORA]: 11 }))
        expect((await other.entry(uuid)).attributes.kg).toBe(kg);
    }
  },
);
