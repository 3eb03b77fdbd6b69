import type { Entry, KindAttributes, Uuid } from "concordat";
import { type Database, type kinds, personName } from "./kinds.js";

export type Person = Entry<KindAttributes<typeof kinds.person>>;

/** Thrown instead of an answer that may rest on revoked rights. Another node may be able to answer. */
export class StaleNodeError extends Error {
  constructor() {
    super("This node has been out of touch with its partners for too long. Ask another node.");
  }
}

/** A stale node still answers reads, so every decision about access starts with this check. */
export const expectFresh = (db: Database): void => {
  if (db.status().isStale) throw new StaleNodeError();
};

/** Finds a person by name. If two disconnected nodes have each given the name away, it identifies nobody. */
export const findPerson = async (db: Database, givenName: string): Promise<Person | undefined> => {
  const { data: name } = personName.safeParse(givenName.toLowerCase());
  if (name === undefined) return undefined;
  const [person, namesake] = (await db.kinds.person.query({ where: { name }, limit: 2 })).entries;
  return namesake ? undefined : person;
};

/** Returns a person's direct and indirect groups, by name. Two nodes can create a cycle, so the search allows one. */
export const findGroups = async (db: Database, person: Person): Promise<{ uuid: Uuid; name: string }[]> => {
  const groups: { uuid: Uuid; name: string }[] = [];
  // The loop also visits the elements that it adds, and a set has each element once.
  const uuids = new Set(person.attributes.memberOf);
  for (const uuid of uuids) {
    const group = await db.kinds.group.get(uuid);
    if (group) groups.push({ uuid, name: group.attributes.name });
    for (const parent of group?.attributes.memberOf ?? []) uuids.add(parent);
  }
  return groups.sort((one, other) => one.name.localeCompare(other.name));
};
