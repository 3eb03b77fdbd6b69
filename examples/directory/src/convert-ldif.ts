import type { Uuid } from "concordat";
import { initialStatus } from "./administration.js";
import { type Database, personName, sshKey } from "./kinds.js";
import { type LdapEntry, normalizeDn, parseLdif } from "./ldif.js";
import { wrapLdapHash } from "./password-hash.js";

export interface Conversion {
  readonly people: number;
  readonly disabled: number;
  readonly groups: number;
  /** Describes each password, key, member or entry that was not carried over as it was. */
  readonly warnings: readonly string[];
}

type Warn = (entry: LdapEntry, message: string) => void;

const DAY_MS = 86_400_000;

/**
 * Creates the people and groups of an OpenLDAP export in one transaction. It never changes an existing entry, so it
 * throws if a name is taken. The UUIDs are new. With the export's `entryUUID`, two nodes could create the same
 * entry.
 */
export const convertLdif = async (db: Database, ldif: string): Promise<Conversion> => {
  const warnings: string[] = [];
  const warn: Warn = ({ dn }, message) => warnings.push(`${dn}: ${message}`);
  const entries = parseLdif(ldif);
  const groups = entries.filter(isGroup);
  const people = entries.filter(isPerson);
  const groupNames = nameGroups(groups, warn);
  await expectNewNames(db, people, groupNames);
  for (const entry of entries) {
    if (entry.isA("groupOfURLs")) warn(entry, "The members of a dynamic group were not loaded.");
    else if (!isGroup(entry) && !isPerson(entry) && (entry.isA("person") || entry.main("userPassword")))
      warn(entry, "This account has no uid, and was not loaded.");
  }
  if (!people.some((person) => person.main("entryUUID")))
    warnings.push("The export has no operational attributes, so it may not show locked accounts. Use slapcat.");

  const memberships = findMemberships(people, groups, warn);
  // Hashing is slow, and must not hold up a transaction.
  const attributes = await Promise.all(people.map((person) => convertPerson(person, warn)));
  await db.transact(async ({ kinds }) => {
    const uuids = new Map<LdapEntry, Uuid>();
    const groupsOf = (member: LdapEntry): Uuid[] =>
      [...(memberships.get(member) ?? [])].flatMap((group) => uuids.get(group) ?? []);
    for (const [group, name] of groupNames) uuids.set(group, await kinds.group.create({ name }));
    // If an account is its own group, the other members of that group must not inherit the account's memberships.
    for (const [group, uuid] of uuids)
      if (!isPerson(group)) await kinds.group.modify(uuid, { memberOf: { add: groupsOf(group) } });
    for (const { entry, ...person } of attributes) await kinds.person.create({ ...person, memberOf: groupsOf(entry) });
  });
  const disabled = attributes.filter((person) => person.disabled).length;
  return { people: people.length, disabled, groups: groups.length, warnings };
};

const isGroup = (entry: LdapEntry): boolean =>
  entry.isA("groupOfNames", "groupOfUniqueNames", "groupOfMembers", "posixGroup");

/** An account can also be its own `posixGroup`. */
const isPerson = (entry: LdapEntry): boolean => entry.main("uid") !== undefined;

const nameOf = (person: LdapEntry): string => person.main("uid")?.toLowerCase() ?? "";

/** Checks the names before the passwords are hashed, which can take minutes. */
const expectNewNames = async (db: Database, people: LdapEntry[], groupNames: Map<LdapEntry, string>): Promise<void> => {
  const problems = people.length === 0 ? ["The file has no entry with a uid."] : [];
  const seen = new Set<string>();
  for (const person of people) {
    const name = nameOf(person);
    const subject = `${person.dn}: The uid ${JSON.stringify(name)}`;
    if (!personName.safeParse(name).success) problems.push(`${subject} is not a valid name. Change it in the file.`);
    else if (seen.has(name)) problems.push(`${subject} occurs twice. Change it in the file.`);
    else if (await db.kinds.person.count({ name })) problems.push(`${subject} is already in the directory.`);
    seen.add(name);
  }
  for (const [{ dn }, name] of groupNames)
    if (await db.kinds.group.count({ name })) problems.push(`${dn}: The group is already in the directory.`);
  if (problems.length > 0) throw new Error(problems.join("\n"));
};

const convertPerson = async (entry: LdapEntry, warn: Warn) => {
  const sshKeys: Record<string, string> = {};
  for (const [at, key] of entry.all("sshPublicKey").entries()) {
    if (sshKey.safeParse(key.trim()).success) sshKeys[`ldap-${at + 1}`] = key.trim();
    else warn(entry, `SSH key ${at + 1} has options or is invalid, and was not loaded.`);
  }
  const [ldapHash, another] = entry.all("userPassword");
  const passwordHash = await wrapLdapHash(ldapHash?.replace(/^!+/, "") ?? "");
  if (ldapHash && !passwordHash) warn(entry, "The password is not a SHA hash, and was not loaded. Set a new password.");
  if (another) warn(entry, "The account has several passwords, and all but the first were dropped.");
  const expiresAtMs = expiryOf(entry);
  if (expiresAtMs > Date.now() && Number.isFinite(expiresAtMs))
    warn(
      entry,
      `Disable this account on ${new Date(expiresAtMs).toISOString().slice(0, 10)}, when it would have expired.`,
    );
  const disabled = isLocked(entry) || expiresAtMs <= Date.now();
  return { entry, name: nameOf(entry), sshKeys, ...initialStatus(disabled), ...(passwordHash && { passwordHash }) };
};

const isLocked = (person: LdapEntry): boolean =>
  person.main("pwdAccountLockedTime") !== undefined ||
  person.main("nsAccountLock")?.toLowerCase() === "true" ||
  person.all("userPassword").some((hash) => /^(?:\{[\w-]+\})?!/.test(hash));

/** Returns when an account expires. `shadowExpire` counts days, and `pwdEndTime` begins with YYYYMMDD. */
const expiryOf = (person: LdapEntry): number => {
  const shadowMs = Number(person.main("shadowExpire") ?? -1) * DAY_MS;
  const policyMs = Date.parse(person.main("pwdEndTime")?.replace(/^(\d{4})(\d\d)(\d\d).*/, "$1-$2-$3") ?? "");
  return Math.min(shadowMs >= 0 ? shadowMs : Infinity, Number.isNaN(policyMs) ? Infinity : policyMs);
};

/** Names each group by its `cn`. Groups that share a `cn` must not be merged, so they are named by their `dn`. */
const nameGroups = (groups: LdapEntry[], warn: Warn): Map<LdapEntry, string> => {
  const byCn = indexBy(groups, (group) => [group.main("cn")?.toLowerCase() ?? ""]);
  return new Map(
    groups.map((group) => {
      const cn = group.main("cn");
      if (cn && byCn.get(cn.toLowerCase())?.length === 1) return [group, cn];
      warn(group, "This group has no cn of its own, so its dn became its name.");
      return [group, group.dn];
    }),
  );
};

/** Inverts the member lists of the groups. Returns the groups of each person and of each nested group. */
const findMemberships = (people: LdapEntry[], groups: LdapEntry[], warn: Warn): Map<LdapEntry, Set<LdapEntry>> => {
  const byDn = indexBy([...new Set([...people, ...groups])], ({ dn }) => [normalizeDn(dn)]);
  const byUid = indexBy(people, (person) => person.all("uid"));
  const byPrimaryGroup = indexBy(people, (person) => person.all("gidNumber"));
  const memberships = new Map<LdapEntry, Set<LdapEntry>>();
  for (const group of groups) {
    const add = (member: LdapEntry): unknown =>
      memberships.set(member, (memberships.get(member) ?? new Set()).add(group));
    const addOnly = (name: string, [member, other]: LdapEntry[] = []): unknown =>
      member && !other ? add(member) : warn(group, `The member ${name} is unknown or ambiguous, and was left out.`);
    // A `uniqueMember` may end in a bit string, and an empty value is the placeholder of an empty group.
    for (const dn of [...group.all("member"), ...group.all("uniqueMember")])
      if (dn !== "") addOnly(dn, byDn.get(normalizeDn(dn.replace(/#'[01]*'B$/, ""))));
    for (const uid of group.all("memberUid")) addOnly(uid, byUid.get(uid));
    for (const person of byPrimaryGroup.get(group.main("gidNumber") ?? "") ?? []) add(person);
  }
  return memberships;
};

const indexBy = (entries: LdapEntry[], keysOf: (entry: LdapEntry) => readonly string[]): Map<string, LdapEntry[]> => {
  const index = new Map<string, LdapEntry[]>();
  for (const entry of entries)
    for (const key of keysOf(entry)) if (!index.get(key)?.push(entry)) index.set(key, [entry]);
  return index;
};
