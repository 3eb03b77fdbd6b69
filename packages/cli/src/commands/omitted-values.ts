import type { ConflictJson, EntryJson } from "@concordat/http-api/json";
import type { DaemonClient } from "../client/daemon-client.js";
import { DaemonProblem } from "../client/problem-of.js";
import { printable } from "../terminal/printable.js";

/** The request body that resolves a conflict. */
export interface Resolution {
  readonly action: string;
  readonly loser?: number;
}

type Attributes = EntryJson["attributes"];

/**
 * Returns a message for each attribute that lost a value when an entry was restored or copied. The node omits unique
 * values that already belong to other entries. Returns no messages for a resolution that neither restores nor copies an
 * entry.
 *
 * @param conflict the conflict as it was before the resolution
 * @param uuid the entry that the resolution returned
 */
export const omittedValueLines = async (
  daemon: DaemonClient,
  conflict: ConflictJson,
  resolution: Resolution,
  uuid: string,
): Promise<string[]> => {
  const isCopy = conflict.kind === "overwrite" && resolution.action === "restore";
  const source = isCopy ? await valuesOf(daemon, conflict.uuid) : deletedValues(conflict, resolution);
  const result = source && (await entryOf(daemon, uuid));
  if (source === undefined || result === undefined) return [];
  return Object.entries(source).flatMap(([name, value]) => {
    // A copy is expected to differ in the conflicting attribute, and a hidden value is reported as a separate conflict.
    if ((isCopy && name === conflict.attribute) || result.hidden?.includes(name)) return [];
    const omitted = omittedOf(value, result.attributes[name]);
    if (omitted.length === 0) return [];
    return printable(
      `Entry ${uuid} was ${isCopy ? "created" : "restored"} without ${omitted.join(", ")} in ${JSON.stringify(name)}, because the value must be unique and another entry has it.`,
    );
  });
};

/**
 * Returns the last values of the deleted entry that a resolution restores, or `undefined` if the resolution does not
 * restore an entry.
 */
const deletedValues = ({ kind, losers, target }: ConflictJson, { action, loser = 0 }: Resolution) => {
  if (action === "bring-back") return target?.attributes;
  return kind === "deletion" && action !== "keep-winner" ? losers[loser]?.attributes : undefined;
};

/** Returns the value or set elements that are present in `before` but missing from `after`, formatted as JSON. */
const omittedOf = (before: unknown, after: unknown): string[] => {
  if (after === undefined) return [JSON.stringify(before)];
  if (!Array.isArray(before) || !Array.isArray(after)) return [];
  const kept = new Set(after.map((element) => JSON.stringify(element)));
  return before.map((element) => JSON.stringify(element)).filter((element) => !kept.has(element));
};

const valuesOf = async (daemon: DaemonClient, uuid: string): Promise<Attributes | undefined> =>
  (await entryOf(daemon, uuid))?.attributes;

const entryOf = async (daemon: DaemonClient, uuid: string): Promise<EntryJson | undefined> => {
  try {
    return await daemon.json<EntryJson>({ method: "GET", path: `/v1/entries/${uuid}` });
  } catch (error) {
    // The conflict has already been resolved, so the command must not fail if the entry has been deleted in the
    // meantime.
    if (error instanceof DaemonProblem) return undefined;
    throw error;
  }
};
