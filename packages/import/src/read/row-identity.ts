import { hash } from "node:crypto";
import type { Uuid } from "@concordat/crdt";
import type { ImportRow } from "../write/import-request.js";
import type { Row } from "./row.js";
import { SeenUuids } from "./seen-uuids.js";

/**
 * Gives a row without a uuid one that follows from its values. So a row is the same entry in each file, each time it is
 * imported: after a cut, in another encoding or format, and by two people at once. Equal rows of one file are counted.
 */
export class RowIdentity {
  readonly #seen = new SeenUuids();
  readonly #repeated = new Map<Uuid, number>();

  /** @param file from whose path the uuids of 0.2.0 follow, too */
  constructor(private readonly file: string) {}

  of({ attributes, identity = JSON.stringify(attributes), name }: Row): Pick<ImportRow, "uuid" | "former" | "times"> {
    const digits = hash("sha1", identity);
    const beginning = name === undefined ? digits : hash("sha1", name);
    const single = rowUuid(beginning, digits);
    const times = this.#seen.add(digits) ? (this.#repeated.get(single) ?? 0) + 1 : 0;
    if (times > 0) this.#repeated.set(single, times);
    const counted = times > 0 ? `${times}\n${identity}` : identity;
    const former = [rowUuid(beginning, hash("sha1", `${this.file}\n${counted}`))];
    return times > 0 ? { uuid: rowUuid(beginning, hash("sha1", counted)), former, times } : { uuid: single, former };
  }
}

/** Version 8 (RFC 9562): a way of our own. */
const rowUuid = (first: string, rest: string): Uuid =>
  `${first.slice(0, 8)}-${first.slice(8, 12)}-8${rest.slice(0, 3)}-a${rest.slice(3, 6)}-${rest.slice(6, 18)}` as Uuid;
