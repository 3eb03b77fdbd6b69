import { strictTexts } from "@concordat/config";
import { shellWord } from "@concordat/system";
import { expect, it } from "vitest";
import { type ImportOptions, type Schema, UnclearFile } from "./import-options.js";
import { type ImportPlan, planImport, rowsOf } from "./plan.js";
import { readRows } from "./testing/read-rows.js";

const SCHEMA = { groups: { merge: "set" }, address: { merge: "map" } } as unknown as Schema;

async function* inPieces(text: string, size = 7): AsyncGenerator<Uint8Array> {
  const bytes = Buffer.from(text);
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

const planOf = (text: string, options: Partial<ImportOptions> = {}) => planImport(text, true, options, SCHEMA);

/** Returns the attributes of each row, or the error message. */
const read = async (text: string, options: Partial<ImportOptions> = {}): Promise<unknown> => {
  try {
    return await rowsIn(text, planOf(text, options));
  } catch (error) {
    if (error instanceof UnclearFile) return `${error.message}: ${error.remedy}`;
    throw error;
  }
};

const rowsIn = (text: string, plan: ImportPlan): Promise<unknown[]> =>
  readRows(rowsOf(strictTexts(inPieces(text), "utf-8"), plan));

const ANNA = { name: "Anna", town: "Lund" };
const BO = { name: "Bo", town: "Oslo" };

it.each<[string, string, Partial<ImportOptions>?]>([
  ["commas", "name,town\nAnna,Lund\nBo,Oslo\n"],
  ["semicolons and a sep= line", "sep=;\r\nname;town\r\nAnna;Lund\r\n\r\nBo;Oslo\r\n"],
  ["a title above the header row", "Staff, as of March\n\nname\ttown\nAnna\tLund\nBo\tOslo\n"],
  ["a date above the header row", "As of: 31.03.2024\nname;town\nAnna;Lund\nBo;Oslo\n"],
  ["bars, as databases print them", " name | town \n------+------\n Anna | Lund\n Bo   | Oslo\n(2 rows)\n"],
  [
    "a border of bars, as MySQL prints it",
    "+----+\n| name | town |\n+----+\n| Anna | Lund |\n| Bo | Oslo |\n+----+\n2 rows in set (0.00 sec)\n",
  ],
  ["mixed line endings", "name,town\r\nAnna,Lund\nBo,Oslo\r\n"],
  ["named columns", "Anna,Lund\nBo,Oslo\n", { columns: ["name", "town"] }],
  ["spaces after the separators", "name; town; fee\nAnna; Lund;\nBo; Oslo;\n"],
  ["a last column that is empty", "name,town,remark\nAnna,Lund\nBo,Oslo\n"],
  ["trailing separators in only the first rows", "name,town,remark\nAnna,Lund,\nBo,Oslo\n"],
  ["two titles padded with empty cells", "Club;;\nMembers 2024;;\n;;\nname;town;since\nAnna;Lund;\nBo;Oslo;\n"],
  ["a title with a date as wide as the table", "As of:,2024-03-31\nname,town\nAnna,Lund\nBo,Oslo\n"],
  ["report parameters above the header row", "From:;2024-01-01\nTo:;2024-01-31\n\nname;town\nAnna;Lund\nBo;Oslo\n"],
  ["a title, and named columns", "Members,2024\nName,Town\nAnna,Lund\nBo,Oslo\n", { columns: ["name", "town"] }],
  ["a title with a comma, and an empty line", "Members, December\n\nname,town,a\nAnna,Lund,NULL\nBo,Oslo,\n"],
  ["a comment", "# Source: office, 2024\nname,town,a\nAnna,Lund,NULL\nBo,Oslo,\n"],
  [
    "bank account details above the header row",
    'Account;DE12\n""\nBalance;"1,5 EUR"\n\nname;town;a\nAnna;Lund;NULL\nBo;Oslo;\n',
  ],
  ["a narrow title above columns of values", "Members,March\nname,town,a\nAnna,Lund,NULL\nBo,Oslo,NULL\n"],
  ["an empty line between its rows", "name,town,remark\nAnna,Lund\n\nBo,Oslo,NULL\n"],
  ["a differently worded row count", "name,town\nAnna,Lund\nBo,Oslo\n\n(2 rows affected)\n(2 Zeilen)\n"],
  ["a DOS end-of-file marker", "name,town\r\nAnna,Lund\r\nBo,Oslo\r\n\x1a"],
  [
    "a DynamoDB export",
    '{"Item":{"name":{"S":"Anna"},"town":{"S":"Lund"}}}\n{"Item":{"name":{"S":"Bo"},"town":{"S":"Oslo"}}}\n',
    { bare: true },
  ],
  ["a repeated header row", "name,town\nAnna,Lund\nname,town\nBo,Oslo\n"],
  [
    "a repeated title and header row",
    "List of May,,\nname,town,since\nAnna,Lund,\nList of June,,\nname,town,since\nBo,Oslo,\n",
  ],
  ["JSON lines", '{"attributes":{"name":"Anna","town":"Lund"}}\n{"attributes":{"name":"Bo","town":"Oslo"}}\n'],
  ["bare objects", '[{"name":"Anna","town":"Lund"},\n{"name":"Bo","town":"Oslo"}]', { bare: true }],
  [
    "an array inside an object",
    '{"total": 2, "rows": [\n{"doc": {"name":"Anna","town":"Lund"}}, {"doc": {"name":"Bo","town":"Oslo"}}], "x": [1]}',
    { rows: "rows.doc" },
  ],
  [
    "an array inside a nested object",
    '{"errors": [], "data": {"total": 2, "users": [{"name":"Anna","town":"Lund"},\n{"name":"Bo","town":"Oslo"}], "x": {"users": [1]}}}',
    { rows: "data.users" },
  ],
  [
    "a nested array after another object",
    '{"meta": {"page": {"size": 2}}, "data": {"users": [{"name":"Anna","town":"Lund"},{"name":"Bo","town":"Oslo"}]}}',
    { rows: "data.users" },
  ],
  [
    "one property of each element in a nested array",
    '{"took":1,"hits":{"hits":[{"_source":{"name":"Anna","town":"Lund"}},{"_source":{"name":"Bo","town":"Oslo"}}]}}',
    { rows: "hits.hits._source" },
  ],
  [
    "a DynamoDB scan",
    '{"Items":[{"name":{"S":"Anna"},"town":{"S":"Lund"}},{"name":{"S":"Bo"},"town":{"S":"Oslo"}}]}',
    { rows: "Items" },
  ],
])("reads a file with %s", async (_, text, options) => {
  expect(await read(text, options)).toEqual([ANNA, BO]);
});

it.each<[string, string | RegExp, Partial<ImportOptions>?]>([
  ["Dear Anna,\n\nthank you for the list.\nBest regards\nBo\n", "no columns separated by"],
  ["name^town\nAnna^Lund\nBo^Oslo\n", "--separator"],
  ["a,b,c\n1,1,x\n#N/A,-,y\n", 'column "a" has "#N/A", but earlier lines have numbers; column "b" has "-"'],
  ['{"u1":{"name":"Anna"},"u2":{"name":"Bo"}}', "one property per entry", { bare: true }],
  ['{"users":{"u1":{"name":"Anna"},"u2":{"name":"Bo"}}}', `'.["users"] |`, { rows: "users" }],
  ["--\n-- PostgreSQL database dump\n--\nSET a = 0;\nCOPY people (id, name) FROM stdin;\n", "an SQL dump"],
  ["INSERT INTO `people` VALUES (1,'Anna');\nINSERT INTO `people` VALUES (2,'Bo');\n", "an SQL dump"],
  ["BEGIN:VCARD\r\nVERSION:3.0\r\nN:Ek;Anna;;;\r\n", "an address book"],
  ["1,Anna,1980-03-12\n2,Bo,1991-11-02\n", `--columns ${shellWord("NAME1,NAME2,NAME3")}`],
  ["a;b,c\n1;2,3\n4;5,6\n", "--separator"],
  ["name,name\nAnna,Bo\n", 'two columns are named "name"'],
  ["Members,2024-03-31\nname,town\nAnna,Lund\n", "Remove the line if it is a title"],
  ["Present:;01.12.2024;08.12.2024\nAnna;yes;no\nBo;no;no\n", "--columns"],
  ["day;visitors\n24.12;1.200\n25.12;2.350\n", "--decimal comma"],
  ["uuid,a,exported\n0190f6e4-7d2a-7c3e-9f00-3a5b8c1d2e4f,SAND,e\n", `--text ${shellWord("a")}`],
  ["Members,As of:,March 2024\nname,town,fee\nAnna,Lund,1\n", "Remove the line if it is a title"],
  ["Name:,Town\nAnna,Lund\n", "Remove the line if it is a title"],
  ["Members,March\nname,town,phone\nAnna,Lund,a\n", "column 3 has values, but no name in line 1"],
  ["name,town\nAnna,Lund,x\nBo,Oslo,y\n", "column 3 has values, but no name"],
  ["town\tpeople\nBern\t133.883\nZug\t30.618\n", "--decimal comma"],
  ["article;material\nA;SAND\nB;SAND\n", `--text ${shellWord("material")}`],
  ["name,town,\nAnna,Lund,\n,,\nBo,Oslo,ask\nCy,Zug,\n", "column 3 has values, but no name"],
  ['name,town\nAnna,Lund,"two\nlines"\nBo,Oslo,y\n', "column 3 has values, but no name"],
  ["name,\nAnna,Bo\n", "column 2 has values, but no name"],
  ["name,version\nA,1.10\n", "The columns are name, version", { text: ["size"] }],
  ["Sales,2024,EUR\nName,Town,Sum\nAnna,Lund,12.5\nBo,Oslo,8\n", "remove the lines above"],
  ["name\tstock\nA\t1.200\nB\t850\n", "--decimal comma"],
  ["name,stock\nA,1.200\nB,850\n", "--decimal comma"],
  ["name;stock\nA;1.200\n", "--decimal comma"],
  ["city,zip\na,12345\nb,01234\n", `import the column as strings with --text ${shellWord("zip")}`],
  ["name,pay\nA,n/a\nB,2\nC,3\nD,4\n", '"n/a" among numbers'],
  ["name;serial\nA;4,90154E+14\n", "a spreadsheet rounded it"],
  ["name,groups\nAnna,staff;choir\n", '["a","b"]'],
  ['{"total_rows":1,"rows":[{"doc":{"name":"Anna"}}]}', "--rows rows"],
  ['{"data":{"users":[{"name":"Anna"}]}}', "--rows data.users"],
  [`{"data":{"users":[${'{"name":"Anna"},'.repeat(9)}{"name":"Bo"}]}}`, "--rows data.users", { bare: true }],
  ['{"schema":{"fields":[{"name":"a"}]},"data":[{"a":"Anna"},{"a":"Bo"}]}', "--rows data\n"],
  ['{"users":{"u1":{"name":"Anna"},"u2":{"name":"Bo"}},"groups":{"g":{"name":"x"}}}', `'.["users"] |`],
  ['{"meta":{"tags":["x"]},"data":{"users":[{"name":"Anna"}]}}', "--rows data.users"],
  ['{"values":[["name"],["Anna"]]}', "'.values[] | @csv'"],
  ['{"name":{"0":"Anna"},"age":{"0":41}}', 'orient="records"'],
])("asks for clarification instead of guessing how to read %j", async (text, expected, options) => {
  expect(await read(text, options)).toEqual(expect.stringContaining(expected as string));
});

it.each<[string, string, unknown, Partial<ImportOptions>?]>([
  [
    "a comma in a name",
    "Name, Vorname;Telefon\nMüller, Jörg;0228 1\n",
    { "Name, Vorname": "Müller, Jörg", Telefon: "0228 1" },
  ],
  ["a colon in a name", "Time,Name:,Town\nx,Anna,Lund\n", { Time: "x", "Name:": "Anna", Town: "Lund" }],
  ["the last attribute of LDIF", "version: 1\ndn: a=b\nversion: 1\n", { dn: "a=b", version: "1" }],
  ["a CR within an LDIF value", "dn: a=b\nstreet: one\rtwo\n", { dn: "a=b", street: "one\rtwo" }],
  ["concatenated LDIF files", "dn: a=b\nversion: 1\ndn: a=c\n", { dn: "a=b" }],
  ["a column name that is an SQL keyword", "Use case;Owner\nLogin;Anna\n", { "Use case": "Login", Owner: "Anna" }],
  [
    "vendor variants of LDIF",
    "ref: ldap://x\n\ndn:\nversion: 7\nmail: a\nMail: b\nmember;range=0-9: c\nnsUniqueId: 1\nentryUUID: 0190f6e4-7d2a-7c3e-9f00-3a5b8c1d2e4f\n",
    { dn: "", version: "7", mail: ["a", "b"], "member;range=0-9": "c", nsUniqueId: "1" },
  ],
  ["a value in brackets", "title,author\n[draft] Plan,Anna\n", { title: "[draft] Plan", author: "Anna" }],
  ["a decimal comma inferred from another number", "a;b\n1.200;2,5\n", { a: 1200, b: 2.5 }],
  ["thousands", "a\tb\n1,234,567\t1'234.5\n", { a: 1234567, b: 1234.5 }],
  ["three decimals", "a,b\n1.234,0.500\n", { a: 1.234, b: 0.5 }],
  ["localised booleans", "a;b\nWAHR;x\nFALSCH;y\n", { a: true, b: "x" }],
  ["boolean words from two languages", "a;b\nSAND;x\nFALSCH;x\nKIES;y\n", { a: "SAND", b: "x" }],
  ["a localised boolean in a CSV export", "uuid,a\n0190f6e4-7d2a-7c3e-9f00-3a5b8c1d2e4f,WAHR\n", { a: true }],
  ["a string that looks like a localised boolean", "a;b\nSAND;x\nKIES;y\n", { a: "SAND", b: "x" }],
  ["a leading zero protected by a formula", 'a,b\n"=""01067""",x\n', { a: "01067", b: "x" }],
  ["a card number", "a,b\n89490200001234567890,x\n", { a: "89490200001234567890", b: "x" }],
  ["the null markers of databases", "a,b,c\n\\N,NULL,x\n", { c: "x" }],
  ["quoted null markers", 'a,b,c\n"\\N","NULL",NULL\n', { a: "\\N", b: "NULL" }],
  ["other null markers", 'a,b,c\n#N/A,NULL,"#N/A"\n', { b: "NULL", c: "#N/A" }, { null: ["#N/A"] }],
  ["an IP address", "a;b\n192.168.178.101;129,50\n", { a: "192.168.178.101", b: 129.5 }, { decimal: "comma" }],
  ["a single column", "email\nanna@example.com\nbo@example.com\n", { email: "anna@example.com" }],
  ["a single column without a header row", '"Ek, Anna"\nBo\n', { name: "Ek, Anna" }, { columns: ["name"] }],
  ["a column that stays text", "a,b\n1.10,x\n", { a: "1.10", b: "x" }, { text: ["A"] }],
  ["an array in a cell", 'a,groups\nx,"[""staff"",""choir""]"\n', { a: "x", groups: ["staff", "choir"] }],
  ["a map key", "a,address.town\nx,Oslo\n", { a: "x", address: { town: "Oslo" } }],
  ["a title padded with empty cells", "Stock,,\n,,\na,b,c\nx,1,2\n", { a: "x", b: 1, c: 2 }],
  ["a number with a footnote marker", "a,b\n133883¹,x\n", { a: "133883¹", b: "x" }],
  ["a number with all its digits", "a,b\n3.2005E+03,x\n", { a: 3200.5, b: "x" }],
  ["years as column names", "country,2023,2024\nSE,1,2\n", { country: "SE", "2023": 1, "2024": 2 }],
])("correctly interprets %s", async (_, text, expected, options) => {
  expect(((await read(text, options)) as unknown[])[0]).toEqual(expected);
});

it("reports an error if --rows specifies a nonexistent array", async () => {
  expect(await read('{"data":[{"a":1}]}', { rows: "dat" })).toEqual([expect.stringContaining('has no array at "dat"')]);
  expect(await read('{"data":[]}', { rows: "data" })).toEqual([]);
});

it.each([
  ["name,pay\nA,$1.50\nB,$2.50\n", "pay is imported as strings"],
  ["name,birthday\nA,29292\nB,33543\n", "If they are dates"],
])("warns about content that may be unintended: %j", (text, expected) => {
  expect(planOf(text)).toMatchObject({ notes: [expect.stringContaining(expected)] });
});

it("rejects a JSON object with one property per record, even if the object extends past the sample", () => {
  const head = '{"u1":{"name":"Anna"},"u2":{"name":"Bo"},"u3":{"na';
  expect(() => planImport(head, false, { bare: true }, {})).toThrow("one property per entry");
});

it("recognizes a CSV file with bare CR line endings that extends past the sample", () => {
  expect(planImport("name,cents\rTea,290\rJam,100\rHa", false, {}, {})).toMatchObject({
    kind: "table",
    separator: ",",
  });
});

it("reads an LDIF group with a very large number of members", async () => {
  const members = Array.from({ length: 200_000 }, (_, index) => `member: uid=${index}\n`).join("");
  const text = `dn: cn=all\n${members}`;
  // If the values were copied once per group member, the quadratic running time would exceed the test's timeout.
  const [group] = await readRows(rowsOf(strictTexts(inPieces(text, 65_536), "utf-8"), planOf(text)));
  expect(Object(group).member).toHaveLength(200_000);
});

const LDIF = `# extended LDIF
#
# base <dc=example> with scope
  subtree
version: 1

# Anna, example
dn: cn=Anna,dc=exam
 ple
objectClass: person
cn: Anna
mail: a@example.com
description:: R3LDvMOfZQ==
jpegPhoto:: /9j/
uidNumber: 0100
dn:: Y249Qm8=
changetype: add
objectClass: person
objectClass: top
cn: Bo
entryUUID: 0190F6E4-7d2a-7c3e-9f00-3a5b8c1d2e4f
mail: b@example.com
mail: bo@example.com

# search result
search: 2
result: 0 Success
`;

it.each(["\n", "\r\n", "\r"])("reads LDIF with %j line endings", async (end) => {
  const text = LDIF.replaceAll("\n", end);
  expect(await read(text)).toEqual([
    {
      dn: "cn=Anna,dc=example",
      objectClass: ["person"],
      cn: "Anna",
      mail: ["a@example.com"],
      description: "Grüße",
      jpegPhoto: { $bytes: "/9j/" },
      uidNumber: "0100",
    },
    { dn: "cn=Bo", objectClass: ["person", "top"], cn: "Bo", mail: ["b@example.com", "bo@example.com"] },
  ]);
});

it.each([
  [
    "dn: a=b\ncn: x\n\ndn: a=c\njpegPhoto:< file:///photo.jpg\n",
    "line 4 starts an entry whose jpegPhoto refers to the URL file:",
  ],
  ["dn: a=b\nchangetype: modify\nreplace: cn\ncn: x\n-\n", "line 1 starts a change record (changetype: modify)"],
  [
    "dn: a=b\n\nsearch: 2\nresult: 4 Size limit exceeded\n",
    "line 3 reports that the search results are incomplete (result: 4 Size",
  ],
  ["dn: a=b\ncn: x\n\ncn: y\n", "line 4 starts an LDIF entry that has no dn"],
  ["dn: a=b\n\n\tcn: y\n", "line 3 starts an LDIF entry that has no dn"],
])("reports unsupported or invalid LDIF: %j", async (text, expected) => {
  expect(await read(text)).toContainEqual(expect.stringContaining(expected));
});

it.each([
  ["dn: a=b\ncn: x\n\ndn: a=c\rcn: y\r\rdn: a=d\r", 4],
  ["dn: a=b\n# comment\rcn: x\n", 2],
])("rejects LDIF whose lines end in both LF and CR: %j", (text, line) => {
  expect(() => planOf(text)).toThrow(expect.objectContaining({ line, message: expect.stringContaining("bare CR") }));
});

it.each([
  ['{"$oid":"65e1"}', "65e1"],
  ['{"$numberInt":"41"}', 41],
  ['{"$numberDecimal":"NaN"}', "NaN"],
  ['{"$date":{"$numberLong":"0"}}', "1970-01-01T00:00:00.000Z"],
  ['{"$date":{"$numberLong":"9000000000000000"}}', 9e15],
  ['{"$date":"2024-05-01T08:00:00Z"}', "2024-05-01T08:00:00Z"],
  ['{"$binary":{"base64":"c//SZESzTGmQ6OfR38A11A==","subType":"04"}}', "73ffd264-44b3-4c69-90e8-e7d1dfc035d4"],
  ['{"$binary":"aGk=","$type":"00"}', { $bytes: "aGk=" }],
  ['{"$uuid":"73ffd264-44b3-4c69-90e8-e7d1dfc035d4"}', "73ffd264-44b3-4c69-90e8-e7d1dfc035d4"],
  ['{"$regularExpression":{"pattern":"^a","options":"i"}}', "/^a/i"],
  ['{"$regex":"^a","$options":"i"}', "/^a/i"],
  ['{"$code":"f()"}', "f()"],
  ['{"$symbol":"a"}', "a"],
  ['{"$timestamp":{"t":1,"i":2}}', { t: 1, i: 2 }],
  ['{"$ref":"people","$id":{"$oid":"65e1"}}', { $ref: "people", $id: "65e1" }],
])("converts the MongoDB value %s", async (json, expected) => {
  expect(await read(`[{"a":[${json}],"b":${json}}]`, { bare: true })).toEqual([{ a: [expected], b: expected }]);
});

it.each(['{"$minKey":1}', '{"$maxKey":1}', '{"$binary":{"base64":"c//SZESzTGmQ6OfR38A11A==","subType":"03"}}'])(
  "rejects the MongoDB value %s, which has no equivalent",
  async (json) => {
    const [type = ""] = /\$\w+/.exec(json) ?? [];
    expect(await read(`{"a":${json}}\n`, { bare: true })).toEqual([expect.stringContaining(type)]);
  },
);

it("suggests --rows for a file that contains several paginated responses", async () => {
  expect(await read('{"data":[{"a":1}]}\n{"data":[{"a":2}]}\n')).toEqual([expect.stringContaining("--rows data")]);
});

it("omits MongoDB's undefined values", async () => {
  expect(await read('[{"a":{"$undefined":true},"b":1}]', { bare: true })).toEqual([{ b: 1 }]);
});

it("converts every DynamoDB type", async () => {
  const item =
    '{"s":{"S":"x"},"n":{"N":"1"},"o":{"BOOL":true},"b":{"B":"aGk="},"z":{"NULL":true},"ss":{"SS":["x"]},"ns":{"NS":["1"]},"bs":{"BS":["aGk="]},"l":{"L":[{"N":"1"}]},"m":{"M":{"x":{"S":"y"}}}}';
  const bytes = { $bytes: "aGk=" };
  expect(await read(`[${item}]`, { bare: true })).toEqual([
    { s: "x", n: 1, o: true, b: bytes, ss: ["x"], ns: [1], bs: [bytes], l: [1], m: { x: "y" } },
  ]);
});

it("reports the line number of a row that does not match the column types", async () => {
  const plan = planOf("a,b\n1,x\n");
  expect(await rowsIn('a,b\n1,x\n2,"x\ny"\nn/a,y\n', plan)).toContain(
    `line 5 has "n/a", but earlier lines have numbers (column "a"). Correct the cell, read it as empty with --null ${shellWord("a=n/a")}, or import the column as strings with --text ${shellWord("a")}.`,
  );
  expect(await rowsIn("a,b\n1,x\nb,a\nx,1\n", plan)).toContainEqual(expect.stringMatching(/^line 3 .*different order/));
  expect(await rowsIn("a,b\n1,x\n1.200,x\n", plan)).toContainEqual(expect.stringContaining("--decimal comma"));
  expect(await rowsIn('a,b\n1,x\n2,"x\n', plan)).toEqual([
    { a: 1, b: "x" },
    expect.stringMatching(/^line 3 .*never closed/),
  ]);
});

it("takes the separator from the header row that --columns repeats", () => {
  const plan = planImport("SKU;Name;Price\nC1;Coffee;7,25\n", true, { columns: ["sku", "name", "price"] }, {});
  expect(plan).toMatchObject({ separator: ";", linesAbove: 1 });
});
