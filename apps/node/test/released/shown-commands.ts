import type { Surface } from "../surface/program-surface.js";

export interface EndedCommand {
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** The UUID of an entry without conflicts. */
const UUID = "6a1d3f0e-0000-4000-8000-000000000002";
const CONFLICT = "creation.";

/** The commands that scripts use, to be run in this order on a node with a release's data. */
const COMMANDS: readonly (readonly string[])[] = [
  ["configtest"],
  ["status"],
  ["doctor"],
  ["verify"],
  ["digest"],
  ["show-replication-certificate"],
  ["show-replication-certificate-metadata"],
  ["reload", "--dry-run"],
  ["reload"],
  ["entry", "put", UUID, '{"class":"note","tags":["new"]}'],
  ["entry", "patch", UUID, '{"title":"patched"}'],
  ["entry", "get", UUID],
  ["entry", "list", "--limit", "2"],
  ["entry", "delete", UUID],
  ["entry", "get", UUID],
  ["conflicts", "list"],
  ["conflicts", "show", CONFLICT],
  ["conflicts", "resolve", CONFLICT, "--keep", "winner"],
  ["export"],
  ["import", "--restart", "export.ndjson"],
  ["backup", "commands.concordat"],
  ["restore", "commands.concordat", "--discard-local-changes"],
  ["token", "create", "script", "--scope", "read", "--expires", "1d"],
  ["token", "list"],
  ["token", "revoke", "script"],
  ["refresh-replication-consumer"],
  ["resume", "--all"],
  ["pause", "--all"],
  ["digest", "--with", "repl://nobody:1"],
];

/** Returns each command's exit code, and the fields and types of its JSON output. */
export const shownCommands = async (
  run: (...args: string[]) => Promise<EndedCommand>,
): Promise<Readonly<Record<string, Surface>>> => {
  const shown: Record<string, Surface> = {};
  let conflict = "";
  for (const [index, command] of COMMANDS.entries()) {
    const args = command.map((word) => (word === CONFLICT ? conflict : word));
    const { exitCode, stdout, stderr } = await run(...args, "--json");
    const lines = stdout.split("\n").filter((line) => line !== "");
    conflict ||= /"id": ?"(creation\.[^"]*)"/.exec(stdout)?.[1] ?? "";
    const values =
      command[0] === "export" || lines.length > 1 ? parsedStream(stdout) : lines.map((line) => JSON.parse(line));
    const error = /^\{"error".*\}$/m.exec(stderr)?.[0];
    shown[`${index} ${command.join(" ")}`] = {
      exitCode: exitCode ?? -1,
      prints: shapeOf(values),
      ...(error !== undefined && {
        error: { ...(shapeOf(JSON.parse(error).error) as object), code: JSON.parse(error).error.code },
      }),
    };
  }
  return shown;
};

/** Parses either one JSON value that spans several lines, or one value per line. */
const parsedStream = (text: string): unknown[] => {
  try {
    return [JSON.parse(text)];
  } catch {
    return text
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line));
  }
};

/**
 * Returns the field names and types of a value. Fields with user-defined names, such as attributes, servers and
 * partners, are described by a single common type. For a list, returns the fields that all its objects have in common.
 */
const shapeOf = (value: unknown): Surface => {
  if (Array.isArray(value)) return value.length === 0 ? [] : [value.map(shapeOf).reduce(sharedShape)];
  if (value === null || typeof value !== "object") return value === null ? "null" : typeof value;
  const members = Object.entries(value).map(([name, member]): [string, Surface] => {
    if (/^(attributes|unread|hiddenValues)$/.test(name)) return [name, "by attribute"];
    return [/^(\w+-){4}\w+$|:\/\//.test(name) ? "each member" : name, name === "value" ? "any" : shapeOf(member)];
  });
  return Object.fromEntries(members);
};

/** Returns the parts that two shapes have in common, recursively. */
const sharedShape = (left: Surface, right: Surface): Surface => {
  if (Array.isArray(left) && Array.isArray(right)) {
    const [one] = left;
    const [other] = right;
    return one === undefined || other === undefined ? [] : [sharedShape(one, other)];
  }
  if (typeof left !== "object" || typeof right !== "object") return left === right ? left : "any";
  const others = new Map(Object.entries(right));
  return Object.fromEntries(
    Object.entries(left).flatMap(([name, member]) => {
      const other = others.get(name);
      return other === undefined ? [] : [[name, sharedShape(member, other)]];
    }),
  );
};
