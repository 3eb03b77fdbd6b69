import type { Kinds } from "@concordat/replica";
import type { Rights } from "@concordat/sync";
import type { KindName } from "../model/row.js";
import type { AllKindCalls, Values } from "../world/kind-calls.js";
import { PATIENT, VISIT, WOUND } from "../world/schema.js";
import { DAY_MS } from "../world/test-clock.js";

/** How long after a reassignment the work of a former nurse is accepted. */
export const GRACE_MS = 3 * DAY_MS;

/** A patient, or one of the patient's descendants. */
export interface CareEntry {
  readonly kind: KindName;
  readonly uuid: string;
  readonly attributes: Values;
}

/** Returns the rights that the guide to sharing gives to a nurse. */
export const nurseRights = (user: string, area: string, nowMs: number): Rights<Kinds> => {
  const care = { reads: [area], writes: [area], kinds: [PATIENT, VISIT, WOUND] };
  const recently = { gte: new Date(nowMs - GRACE_MS) };
  const grants = [
    { ...care, where: { [PATIENT]: { team: user } } },
    { ...care, where: { [PATIENT]: { formerTeam: user, reassignedAt: recently } }, onDemand: true },
  ];
  return { user, reads: [], writes: [], kinds: [], grants } as Rights<Kinds>;
};

/** Returns all entries of the three kinds, parents first. */
export const readWard = async (kinds: AllKindCalls): Promise<CareEntry[]> => {
  const all: CareEntry[] = [];
  for (const kind of [PATIENT, VISIT, WOUND])
    for (const { attributes, uuid } of (await kinds[kind].query()).entries) all.push({ kind, uuid, attributes });
  return all;
};

export const teamOf = ({ attributes }: CareEntry): string[] => (attributes.team as string[] | undefined) ?? [];

/** The model of a nurse's rule. It selects her patients and their descendants from the result of `readWard`. */
export const coveredBy = (user: string, ward: readonly CareEntry[]): CareEntry[] => {
  const covered = new Map<unknown, CareEntry>();
  for (const entry of ward) {
    const { patient, visit } = entry.attributes;
    if (entry.kind === PATIENT ? teamOf(entry).includes(user) : covered.has(patient ?? visit))
      covered.set(entry.uuid, entry);
  }
  return [...covered.values()];
};

/** Describes the entries in a form that is the same on nodes and devices. A device has only a file's descriptor. */
export const describeWard = (ward: readonly CareEntry[]): string[] =>
  ward
    .map((entry) => {
      const { image, notes, report } = entry.attributes;
      const values = [teamOf(entry).toSorted(), report, Object.keys(notes ?? {}).sort(), Object(image).name];
      return `${entry.kind} ${entry.uuid} ${JSON.stringify(values)}`;
    })
    .sort();
