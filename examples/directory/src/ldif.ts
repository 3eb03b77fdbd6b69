/** One entry of an LDIF file. */
export class LdapEntry {
  readonly #values = new Map<string, string[]>();

  get dn(): string {
    return this.all("dn")[0] ?? "";
  }

  add(name: string, value: string): void {
    if (!this.#values.get(name.toLowerCase())?.push(value)) this.#values.set(name.toLowerCase(), [value]);
  }

  /** Returns the values of an attribute, whose name is not case-sensitive. */
  all(name: string): readonly string[] {
    return this.#values.get(name.toLowerCase()) ?? [];
  }

  isA(...objectClasses: string[]): boolean {
    return this.all("objectClass").some((own) =>
      objectClasses.some((name) => name.toLowerCase() === own.toLowerCase()),
    );
  }

  /** Returns the value of an attribute. Of several values, it prefers the one that the `dn` begins with. */
  main(name: string): string | undefined {
    const isInDn = (value: string): boolean => normalizeDn(this.dn).startsWith(normalizeDn(`${name}=${value},`));
    return this.all(name).find(isInDn) ?? this.all(name)[0];
  }
}

/** Matches the replication state of 389 Directory Server, which includes deleted people and hides account locks. */
const REPLICATION_STATE = /^[^:;]*;(?:[^:]*;)?(?:vu|vd|md|ad)csn-|^nsTombstoneCSN:|^objectClass: *nsTombstone\s*$/i;

/** Parses the output of `slapcat` (RFC 2849). Throws for anything but entries, such as change records or URLs. */
export const parseLdif = (text: string): LdapEntry[] => {
  const entries: LdapEntry[] = [];
  const unfolded = text.replace(/\r\n?/g, "\n").replaceAll("\n ", "");
  for (const line of unfolded.split("\n")) {
    if (/^(?:\s*$|#|version: *1$|search:|result: *0|changetype: *add$)/i.test(line)) continue;
    const [, name = "", isBase64, value = ""] = /^([\w.;-]+):(?!<)(:?) *(.*)$/s.exec(line) ?? [];
    if (/^dn$/i.test(name)) entries.push(new LdapEntry());
    const entry = entries.at(-1);
    if (!entry || /^(?:|changetype|result)$/i.test(name))
      throw new Error(`The line ${JSON.stringify(line.slice(0, 40))} is not part of a complete export. Use slapcat.`);
    if (REPLICATION_STATE.test(line))
      throw new Error(`The attribute ${name} has replication state. Export the directory without replication data.`);
    entry.add(name, isBase64 ? Buffer.from(value, "base64").toString() : value.trimEnd());
  }
  return entries;
};

/** Returns the same string for the spellings of a `dn` that differ in case, in spaces or in the form of an escape. */
export const normalizeDn = (dn: string): string =>
  dn
    // Escaped separators become percent escapes, so that they stay distinct from real separators.
    .replace(/(?:\\[\da-f]{2})+|\\.|%/gi, (escaped) => {
      const isHex = /^\\[\da-f]{2}/i.test(escaped);
      const text = isHex ? Buffer.from(escaped.replaceAll("\\", ""), "hex").toString() : escaped.slice(-1);
      return text.replace(/[,+%]/g, encodeURIComponent);
    })
    .normalize("NFKC")
    .toLowerCase()
    .replace(/ +/g, " ")
    .replace(/ ?([,=+]) ?/g, "$1")
    .trim();
