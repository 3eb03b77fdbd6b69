import { commandText, run } from "@concordat/http-api/json";
import type { UntypedAttribute } from "@concordat/import/internal";
import type { DaemonClient } from "../client/daemon-client.js";

/** Names the attributes that Parquet files hold as JSON, with the commands that declare their types. */
export const untypedLines = (attributes: readonly UntypedAttribute[]): string[] =>
  attributes.length === 0
    ? []
    : [
        "warning: These attributes have no type, so their Parquet columns are JSON-encoded, with quotation marks around strings. Check the suggested types, and declare them:",
        ...attributes.map(
          ({ kind, attribute, type = "TYPE" }) =>
            `  ${commandText(run("schema", "set", `${kind}.${attribute}`, `type=${type}`))}`,
        ),
      ];

/** Fetches the untyped attributes of a kind. */
export const fetchUntypedAttributes = (daemon: DaemonClient, kind: string): Promise<readonly UntypedAttribute[]> =>
  daemon.json({ method: "GET", path: `/v1/admin/export/untyped?${new URLSearchParams({ kind })}` });
