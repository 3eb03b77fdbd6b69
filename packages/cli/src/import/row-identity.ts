import { hash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { parseUuid, type Uuid } from "@concordat/crdt";
import { derivedUuid, readableContent } from "@concordat/daemon/files";
import type { ImportRequest } from "@concordat/http-api/imports";
import type { Row } from "./row.js";
import { SeenUuids } from "./seen-uuids.js";

/**
 * Gives a row without a uuid one that follows from its values. So a row is the same entry in each file, each time it is
 * imported: after a cut, in another encoding or format, and by two people at once. Equal rows of one file are counted.
 */
export class RowIdentity {
  readonly #seen = new SeenUuids();
  readonly #repeated = new Map<Uuid, number>();

  /**
   * @param request with the file, from whose path the uuids of 0.2.0 follow, too
   * @param released the import from which those of 0.1.0 follow
   */
  constructor(
    private readonly request: Pick<ImportRequest, "file" | "key">,
    private readonly released: Uuid | undefined,
  ) {}

  /** @returns its uuid, and those that earlier versions gave to it */
  uuidsOf({ attributes, identity = JSON.stringify(attributes), name, line, releasedKey }: Row): [Uuid, Uuid[]] {
    const digits = hash("sha1", identity);
    const beginning = name === undefined ? digits : hash("sha1", name);
    const single = rowUuid(beginning, digits);
    const { file, key } = this.request;
    // Equal rows with a key are one entry.
    const isCounted = key === undefined || (attributes[key] ?? null) === null;
    const times = isCounted && this.#seen.add(digits) ? (this.#repeated.get(single) ?? 0) + 1 : 0;
    if (times > 0) this.#repeated.set(single, times);
    const counted = times > 0 ? `${times}\n${identity}` : identity;
    const former = [rowUuid(beginning, hash("sha1", `${file}\n${counted}`))];
    if (this.released) former.unshift(derivedUuid(this.released, releasedKey ?? String(line)));
    return [times > 0 ? rowUuid(beginning, hash("sha1", counted)) : single, former];
  }
}

/** Version 8 (RFC 9562): a way of our own. */
const rowUuid = (first: string, rest: string): Uuid =>
  `${first.slice(0, 8)}-${first.slice(8, 12)}-8${rest.slice(0, 3)}-a${rest.slice(3, 6)}-${rest.slice(6, 18)}` as Uuid;

/** The import that 0.1.0 noted at `path`, beside a file at which it was cut. */
export const readReleasedImport = async (path: string): Promise<Uuid | undefined> => {
  const text = await readFile(path, "utf8").catch(() => undefined);
  if (text === undefined) return undefined;
  return parseUuid(String(Object(readableContent(JSON.parse(text), "importJournal", path)).importUuid));
};
