import { expect, it } from "vitest";
import { commandFor, exampleFor } from "./shell-quoting.js";

it.each([
  [["concordat", "pause", "a b"], "concordat pause 'a b'", "concordat pause 'a b'"],
  [["concordat", "--", "-a"], "concordat -- -a", "concordat '--' -a"],
  [["concordat", "=a", "b=c"], "concordat '=a' b=c", "concordat '=a' b=c"],
  [["rm", "a[1].csv"], "rm 'a[1].csv'", "Remove-Item -LiteralPath 'a[1].csv'"],
  [["mv", "a", "b c"], "mv a 'b c'", "Move-Item -LiteralPath a -Destination 'b c'"],
  [["mv", "a", "b", "c"], "mv a b c", "Move-Item -LiteralPath a, b -Destination c"],
])("formats the command %j for each shell", (argv, posix, powershell) => {
  expect(commandFor("posix", argv)).toBe(posix);
  expect(commandFor("powershell", argv)).toBe(powershell);
});

it.each([
  ["concordat invite --reads all,shop-7", "concordat invite --reads 'all,shop-7'"],
  ["concordat entry list --order-by=-@createdAt", "concordat entry list '--order-by=-@createdAt'"],
  ["concordat entry list --filter 'a > 1'", "concordat entry list --filter 'a > 1'"],
  ["concordat members export >> server.toml", "cmd /c 'concordat members export >> server.toml'"],
  ["concordat import - < rows.csv", "cmd /c 'concordat import - < rows.csv'"],
  ["concordat export --by 'a b' | gzip", `cmd /c 'concordat export --by "a b" | gzip'`],
])("rewrites the example %s only for PowerShell", (example, powershell) => {
  expect(exampleFor("posix", example)).toBe(example);
  expect(exampleFor("powershell", example)).toBe(powershell);
});
