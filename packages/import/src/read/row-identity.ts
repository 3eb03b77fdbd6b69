import { hash } from "node:crypto";
import type { Uuid } from "@concordat/crdt";
import type { ImportRequest, ImportRow } from "../write/import-request.js";
import { SeenUuids } from "../write/seen-uuids.js";
import type { Row } from "./row.js";

/**
 * Derives a UUID from a row's values, for rows that have no UUID of their own. The same row therefore maps to the same
 * entry in every import: after an interruption, in another encoding or format, or when two people import it at once.
 * Identical rows within one file are numbered so that each gets its own UUID.
 *
 * @internal
 */
export class RowIdentity {
  readonly #seen = new SeenUuids();
  readonly #repeated = new Map<Uuid, number>();
  readonly #scope: string;
  #older: RowIdentity | undefined;

  /**
   * @param file the file's path, from which `--restart` derives a further UUID. The oldest imports used only that UUID.
   * @param scope the kind and area to assign to the rows. Identical rows of different kinds map to different entries.
   */
  constructor(
    private readonly file: string,
    private readonly scope: Pick<ImportRequest, "kind" | "area"> = {},
  ) {
    const { kind, area } = scope;
    this.#scope = (kind ?? area) === undefined ? "" : `\n${JSON.stringify([kind, area])}`;
  }

  of({
    attributes,
    identity: values = JSON.stringify(attributes),
    name,
    older,
  }: Row): Pick<ImportRow, "uuid" | "former" | "times"> {
    const identity = values + this.#scope;
    const digits = hash("sha1", identity);
    const beginning = name === undefined ? digits : hash("sha1", name);
    const single = rowUuid(beginning, digits);
    const times = this.#seen.add(digits) ? (this.#repeated.get(single) ?? 0) + 1 : 0;
    if (times > 0) this.#repeated.set(single, times);
    const counted = times > 0 ? `${times}\n${identity}` : identity;
    const former = [rowUuid(beginning, hash("sha1", `${this.file}\n${counted}`))];
    if (older) {
      this.#older ??= new RowIdentity(this.file, this.scope);
      former.push(this.#older.of({ line: 0, attributes, ...older }).uuid);
    }
    return times > 0 ? { uuid: rowUuid(beginning, hash("sha1", counted)), former, times } : { uuid: single, former };
  }
}

/** Formats a version 8 (application-defined) UUID, as specified in RFC 9562. */
const rowUuid = (first: string, rest: string): Uuid =>
  `${first.slice(0, 8)}-${first.slice(8, 12)}-8${rest.slice(0, 3)}-a${rest.slice(3, 6)}-${rest.slice(6, 18)}` as Uuid;
