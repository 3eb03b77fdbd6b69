import type { Json, JsonObject } from "@concordat/http-api/json";
import { shellWord } from "../command-twin.js";

/** An operation that the web UI performs on entries: a write, a listing or an export. */
export type DataAct =
  | { readonly act: "create"; readonly attributes: JsonObject }
  /** `attributes` is a merge patch. `values` holds the complete new values, which the library call needs. */
  | { readonly act: "patch"; readonly uuid: string; readonly attributes: JsonObject; readonly values: JsonObject }
  | { readonly act: "delete"; readonly uuid: string }
  | { readonly act: "list"; readonly filter?: string | undefined; readonly sort?: string | undefined }
  | { readonly act: "export"; readonly filter?: string | undefined; readonly csv?: boolean; readonly comma?: boolean };

/**
 * Returns the command that is equivalent to an operation. `suffix` is the option that selects the node's configuration
 * file. If `isProgram` is true, returns the equivalent library call instead.
 */
export const dataCommand = (act: DataAct, suffix: string, isProgram: boolean): string =>
  isProgram ? programLine(act) : `concordat ${wordsOf(act).map(shellWord).join(" ")}${suffix}`;

const wordsOf = (act: DataAct): readonly string[] => {
  switch (act.act) {
    case "create":
      return ["entry", "put", JSON.stringify(act.attributes)];
    case "patch":
      return ["entry", "patch", act.uuid, JSON.stringify(act.attributes)];
    case "delete":
      return ["entry", "delete", act.uuid];
    case "list":
      return ["entry", "list", ...option("--filter", act.filter), ...option("--sort", act.sort)];
    case "export":
      return [
        "export",
        ...option("--filter", act.filter),
        ...(act.csv ? ["--csv"] : []),
        ...(act.comma ? ["--decimal", "comma"] : []),
      ];
  }
};

const option = (name: string, value: string | undefined): readonly string[] => {
  if (value === undefined) return [];
  // A separate argument that starts with a minus sign would be parsed as another option.
  return value.startsWith("-") ? [`${name}=${value}`] : [name, value];
};

const programLine = (act: DataAct): string => {
  switch (act.act) {
    case "create":
      return `await replica.create(${codeOf(act.attributes)})`;
    case "patch":
      return `await replica.modify(${JSON.stringify(act.uuid)}, ${codeOf(changesIn(act))})`;
    case "delete":
      return `await replica.delete(${JSON.stringify(act.uuid)})`;
    case "list":
    case "export":
      return "for await (const entry of replica.entries()) …";
  }
};

const changesIn = ({ attributes, values }: Extract<DataAct, { act: "patch" }>): JsonObject =>
  Object.fromEntries(Object.keys(attributes).map((name) => [name, values[name] ?? null]));

/** Formats attributes as a JavaScript object literal, in which a removed attribute is `REMOVE`. */
const codeOf = (attributes: JsonObject): string => {
  const members = Object.entries(attributes).map(([name, value]) => `${JSON.stringify(name)}: ${valueCode(value)}`);
  return members.length === 0 ? "{}" : `{ ${members.join(", ")} }`;
};

const valueCode = (value: Json): string => (value === null ? "REMOVE" : JSON.stringify(value));
