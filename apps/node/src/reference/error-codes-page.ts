import { readFile } from "node:fs/promises";
import { FINDINGS } from "@concordat/cli/testing";
import { EXPLANATIONS, type Explanation } from "./explanations.js";
import { linkedCode } from "./linked-code.js";
import { wrapped } from "./wrapped.js";

/** The union types of error codes. A comment in the source explains each code. */
const SOURCES = [
  ["Commands", "packages/system", "errors/command-error.ts", "CommandErrorCode"],
  ["`server.toml`", "packages/config", "config-issue.ts", "ConfigIssueCode"],
  ["Replicas", "packages/replica", "api/replica-error.ts", "ReplicaErrorCode"],
  ["Storage", "packages/storage", "storage-error.ts", "StorageErrorCode"],
  ["Connections", "packages/protocol", "protocol-error.ts", "ProtocolErrorCode"],
  ["Identities", "packages/identity", "identity-error.ts", "IdentityErrorCode"],
  ["Cluster membership", "packages/membership", "membership-error.ts", "MembershipErrorCode"],
] as const;

const ROOT = new URL("../../../../", import.meta.url);

interface ErrorCode {
  readonly code: string;
  readonly meaning: string;
}

/** Joins the lines of a comment, and removes their leading asterisks. */
const oneLine = (comment: string): string =>
  comment
    .split(/\n\s*\*? */)
    .join(" ")
    .trim();

const codesOf = async (folder: string, file: string, type: string): Promise<ErrorCode[]> => {
  const source = await readFile(new URL(`${folder}/src/${file}`, ROOT), "utf8");
  // Comments may contain semicolons. The semicolon that ends the union directly follows a code.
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
  "This page explains each problem that `concordat status` and `concordat doctor` report, and lists [all error " +
    "codes](#all-error-codes). Codes are stable, so branch on them instead of on messages. The [HTTP " +
    "reference](../reference/http-api.md#errors) lists the errors of the HTTP API, and the [CLI " +
    "reference](../reference/cli.md) lists the exit codes.",
  "A problem makes `doctor` exit with code 6, unless it is marked as a *notice*. A failed link retries " +
    "automatically, at least once every `task_poll_interval`.",
  "Several remedies ask you to *pin* a node's certificate. Run `concordat show-replication-certificate` on that " +
    "node, and put the result into its [partner table](../reference/configuration.md#replicationreplhostport) in " +
    "the other node's `server.toml`. Then run `concordat reload` on the other node.",
];

export const errorsPage = async (): Promise<string> =>
  [
    "# Errors",
    "",
    "<!-- Do not edit: `pnpm generate` writes this page. -->",
    ...INTRODUCTION.flatMap((paragraph) => ["", ...wrapped(paragraph)]),
    ...Object.entries(EXPLANATIONS).flatMap(([heading, codes]) => [
      "",
      `## ${heading}`,
      ...Object.entries(codes).flatMap(([code, explanation]) => sectionOf(code, explanation)),
    ]),
    "",
    "## All error codes",
    "",
    "If a command fails because of an error from the HTTP API, it reports the code of that error.",
    "",
    await errorCodeTables(),
  ].join("\n");

const sectionOf = (code: string, { cause, meaning, remedy }: Explanation): string[] => [
  "",
  `### ${code}`,
  "",
  ...wrapped(meaning ?? meaningOfFinding(code as keyof typeof FINDINGS)),
  "",
  ...wrapped(`**Cause.** ${cause}`),
  "",
  ...wrapped(`**Remedy.** ${remedy}`),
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
        throw new Error(`Every error code in ${file} needs a comment.`);
      const rows = codes.map(({ code, meaning }) => `| ${linkedCode(code, "")} | ${meaning} |`);
      return [
        `### ${title} (\`${type}\` in @concordat/${folder.replace(/.*\//, "")})`,
        "",
        "| Code | Meaning |",
        "|---|---|",
        ...rows,
        "",
      ];
    }),
  );
  return sections.flat().join("\n");
};
