import { expect, it } from "vitest";
import { keysOf, type TableKind } from "./known-keys.js";
import { parseConfig } from "./parse-config.js";

const HEADERS: Readonly<Record<TableKind, string>> = {
  top: "",
  storage: "[storage]",
  api: "[api]",
  backup: "[backup]",
  replication: "[replication]",
  partner: '[replication."repl://node-b.example:8444"]',
  attribute: "[attributes.email]",
};

const issueOf = (text: string, key: string) => {
  const result = parseConfig(text, { file: "server.toml", directory: "/etc/concordat", environment: {} });
  return result.ok ? undefined : result.errors.find(({ sourceLine }) => sourceLine.startsWith(`${key} =`));
};

const textOf = (kind: TableKind, key: string, value: string): string => `${HEADERS[kind]}\n${key} = ${value}\n`;

/** Every replacement that the parser suggests for a value of the wrong type, excluding table headers. */
const suggested = (Object.keys(HEADERS) as TableKind[]).flatMap((kind) =>
  keysOf(kind).flatMap((key) =>
    ["604800", "true", '"5"'].flatMap((value) => {
      const suggestion = issueOf(textOf(kind, key, value), key)?.suggestion;
      return suggestion === undefined || suggestion.startsWith("[") ? [] : [{ kind, key, value, suggestion }];
    }),
  ),
);

it.each(suggested)(
  "accepts the suggested fix $key = $suggestion for the invalid value $value",
  ({ kind, key, suggestion }) => {
    expect(issueOf(textOf(kind, key, suggestion), key)).toBeUndefined();
  },
);
