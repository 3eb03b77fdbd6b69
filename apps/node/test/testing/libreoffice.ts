import { execFile } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";

/**
 * Describes how a user opens a CSV file in LibreOffice Calc, edits it, sorts it by its second column, and saves it as
 * CSV.
 */
export interface SheetEdit {
  readonly file: string;
  /** The locale. German uses semicolons between columns and a decimal comma. */
  readonly language: keyof typeof FILTERS;
  /** The text to type into each cell. An empty string clears the cell. */
  readonly typed: readonly (readonly [uuid: string, column: string, text: string])[];
}

/**
 * The CSV filter options: separator, quote, UTF-8, first line, column formats and locale. Quoted fields are not forced
 * to be text, and dates and other special numbers are detected.
 */
const FILTERS = { english: "44,34,76,1,,1033,false,true", german: "59,34,76,1,,1031,false,true" } as const;

/** Edits all files in one run of `soffice`, using a macro in a new profile under `directory`. */
export const editInCalc = async (soffice: string, directory: string, edits: readonly SheetEdit[]): Promise<void> => {
  const calls = edits.flatMap(({ file, language, typed }) => [
    `OpenTable(${quoted(pathToFileURL(file).href)}, ${quoted(FILTERS[language])})`,
    ...typed.map((cell) => `TypeInto(${cell.map(quoted).join(", ")})`),
    "SaveTable",
  ]);
  const profile = join(directory, "libreoffice");
  for (const [name, text] of Object.entries(profileWith(`${ROUTINES}\nSub Main\n${calls.join("\n")}\nEnd Sub`))) {
    await mkdir(dirname(join(profile, "user", name)), { recursive: true });
    await writeFile(join(profile, "user", name), text);
  }
  const options = ["--headless", "--norestore", `-env:UserInstallation=${pathToFileURL(profile).href}`];
  await promisify(execFile)(soffice, [...options, "macro:///Standard.Edits.Main"], { timeout: 200_000 });
};

const quoted = (text: string): string => `"${text.replaceAll('"', '""')}"`;

const ROUTINES = `
Dim Table, Url
Dim Options(2) As New com.sun.star.beans.PropertyValue

Sub OpenTable(file, filter)
  Url = file
  Options(0).Name = "FilterName" : Options(0).Value = "Text - txt - csv (StarCalc)"
  Options(1).Name = "FilterOptions" : Options(1).Value = filter
  Options(2).Name = "Hidden" : Options(2).Value = True
  Table = StarDesktop.loadComponentFromURL(Url, "_blank", 0, Options())
End Sub

Function AddressOf(text)
  search = Table.Sheets(0).createSearchDescriptor()
  search.SearchString = text
  search.SearchWords = True
  AddressOf = Table.Sheets(0).findFirst(search).CellAddress
End Function

Sub TypeInto(uuid, column, text)
  Table.Sheets(0).getCellByPosition(AddressOf(column).Column, AddressOf(uuid).Row).FormulaLocal = text
End Sub

Sub SaveTable
  Dim fields(0) As New com.sun.star.table.TableSortField
  Dim order(1) As New com.sun.star.beans.PropertyValue
  fields(0).Field = 1
  order(0).Name = "SortFields" : order(0).Value = fields()
  order(1).Name = "ContainsHeader" : order(1).Value = True
  used = Table.Sheets(0).createCursor()
  used.gotoEndOfUsedArea(True)
  used.sort(order())
  Table.storeToURL(Url, Options())
  Table.close(True)
End Sub`;

const LIBRARY = 'xmlns:library="http://openoffice.org/2000/library"';

const profileWith = (macro: string): Readonly<Record<string, string>> => ({
  // Mark the setup as complete, because the first start would otherwise replace the macros.
  "registrymodifications.xcu": `<oor:items xmlns:oor="http://openoffice.org/2001/registry">
    <item oor:path="/org.openoffice.Setup/Office"><prop oor:name="ooSetupInstCompleted"><value>true</value></prop></item>
    </oor:items>`,
  "basic/script.xlc": `<library:libraries ${LIBRARY}><library:library library:name="Standard"/></library:libraries>`,
  "basic/Standard/script.xlb": `<library:library ${LIBRARY} library:name="Standard">
    <library:element library:name="Edits"/></library:library>`,
  "basic/Standard/Edits.xba": `<script:module xmlns:script="http://openoffice.org/2000/script" script:name="Edits"
    script:language="StarBasic"><![CDATA[${macro}]]></script:module>`,
});
