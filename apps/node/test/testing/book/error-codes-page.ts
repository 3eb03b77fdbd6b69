import { readFile } from "node:fs/promises";
import { FINDINGS } from "@concordat/cli/testing";
import { EXPLANATIONS, type Explanation } from "./explanations.js";
import { linkedCode } from "./linked-code.js";
import { wrapped } from "./wrapped.js";

/** The unions of error codes, in which a comment explains each code. */
const SOURCES = [
  ["Commands", "packages/system", "errors/command-error.ts", "CommandErrorCode"],
  ["`server.toml`", "packages/config", "config-issue.ts", "ConfigIssueCode"],
  ["The replica", "packages/replica", "api/replica-error.ts", "ReplicaErrorCode"],
  ["The store", "packages/storage", "storage-error.ts", "StorageErrorCode"],
  ["A connection", "packages/protocol", "protocol-error.ts", "ProtocolErrorCode"],
  ["Identities", "packages/identity", "identity-error.ts", "IdentityErrorCode"],
  ["Members of a topology", "packages/membership", "membership-error.ts", "MembershipErrorCode"],
] as const;

const ROOT = new URL("../../../../../", import.meta.url);

interface ErrorCode {
  readonly code: string;
  readonly meaning: string;
}

/** The text of a comment on one line, without the marks at the beginning of its lines. */
const oneLine = (comment: string): string =>
  comment
    .split(/\n\s*\*? */)
    .join(" ")
    .trim();

const codesOf = async (folder: string, file: string, type: string): Promise<ErrorCode[]> => {
  const source = await readFile(new URL(`${folder}/src/${file}`, ROOT), "utf8");
  // Comments may contain semicolons. The one that ends the union follows a code.
  const [, union = ""] = new RegExp(`^export type ${type} =([^]*?\\| "\\w+");`, "m").exec(source) ?? [];
  const inUnion = [...union.matchAll(/(?:\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s*)?\| "(\w+)"/g)];
  return inUnion.map(([, comment, code = ""]) => ({
    code,
    meaning: oneLine(
      comment ?? new RegExp(`^ \\* - \`${code}\`: ([^]*?)\\n \\*(?: -|/|\\n)`, "m").exec(source)?.[1] ?? "",
    ),
  }));
};

const INTRODUCTION = [
  "Each code with its meaning, cause and remedy; `concordat doctor` and failed commands print the address of its " +
    "section (`errors/unreachable.md`, as earlier versions print it, is the section `unreachable`). Codes are stable: " +
    "branch on them, never on messages. [HTTP API](../reference/http-api.md#errors) has the answers of the API, and " +
    "[commands](../reference/cli.md) the exit codes. `pnpm generate` writes this page from the code.",
  "Each finding makes `doctor` exit with 6, unless it is a *notice*. Links try again by themselves, at the latest " +
    "after `task_poll_interval`. To *pin* a certificate, put the line that `concordat show-replication-certificate` " +
    "prints on its node into the [table](../reference/configuration.md#replicationreplhostport) for that node in the other's " +
    "`server.toml`, and run `concordat reload` there.",
];

export const errorsPage = async (): Promise<string> =>
  [
    "# Errors",
    ...INTRODUCTION.flatMap((paragraph) => ["", ...wrapped(paragraph)]),
    ...Object.entries(EXPLANATIONS).flatMap(([heading, codes]) => [
      "",
      `## ${heading}`,
      ...Object.entries(codes).flatMap(([code, explanation]) => sectionOf(code, explanation)),
    ]),
    "",
    "## All codes of commands and libraries",
    "",
    "A command that relays an answer of the HTTP API has the code of that answer.",
    "",
    await errorCodeTables(),
  ].join("\n");

const sectionOf = (code: string, { cause, meaning, remedy }: Explanation): string[] => [
  "",
  `### ${code}`,
  "",
  ...wrapped(`${meaning ?? meaningOfFinding(code as keyof typeof FINDINGS)} **Cause.** ${cause} **Remedy.** ${remedy}`),
];

const meaningOfFinding = (code: keyof typeof FINDINGS): string => {
  const { degrades, meaning } = FINDINGS[code];
  return `${degrades ? "" : "*Notice.* "}${meaning}`;
};

/** The tables of all error codes of commands and libraries. */
export const errorCodeTables = async (): Promise<string> => {
  const sections = await Promise.all(
    SOURCES.map(async ([title, folder, file, type]) => {
      const codes = await codesOf(folder, file, type);
      if (codes.length === 0 || codes.some(({ meaning }) => meaning === ""))
        throw new Error(`${file}: a code without a comment`);
      const rows = codes.map(({ code, meaning }) => `| ${linkedCode(code, "")} | ${meaning} |`);
      return [
        `### ${title} (\`${type}\` of @concordat/${folder.replace(/.*\//, "")})`,
        "",
        "| code | means |",
        "|---|---|",
        ...rows,
        "",
      ];
    }),
  );
  return sections.flat().join("\n");
};
