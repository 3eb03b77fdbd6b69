import type { Uuid } from "@concordat/crdt";
import { ReplicaError, type Transaction } from "@concordat/replica";
import {
  type EntrySnapshot,
  type FoundEntry,
  internalsOf,
  outlineEffects,
  withEntrySnapshot,
} from "@concordat/replica/internal";
import { readStoredRows } from "../rows/stored-rows.js";
import { readPresentRows, readTables } from "../rows/table-statements.js";
import { findKind, listAncestorKinds } from "../turn/kind-entries.js";
import type { Rejection } from "../turn/rejections.js";
import { BATCH_SIZE, type Turn } from "../turn/turn.js";

/** Keeps the deletion of a published entry from cascading to entries that are in SQL, or have yet to arrive there. */
export class CascadeGuard {
  /** The kinds whose deletions cascade to a mapped kind. */
  readonly #ancestorKinds: ReadonlySet<string>;
  /** The mapped entries whose rows the application has deleted itself. */
  readonly #released = new Set<Uuid>();

  constructor(private readonly turn: Turn) {
    const { db, tables } = turn;
    this.#ancestorKinds = new Set(Object.keys(tables).flatMap((kind) => listAncestorKinds(db, kind, "cascade")));
  }

  get #isNeeded(): boolean {
    return this.turn.published.some((kind) => this.#ancestorKinds.has(kind));
  }

  /** Returns the deletions that must be set aside. */
  async check(uuids: readonly Uuid[]): Promise<Rejection[]> {
    if (uuids.length === 0 || !this.#isNeeded) return [];
    return withEntrySnapshot(internalsOf(this.turn.db).queries, async (snapshot) => {
      const rejections: Rejection[] = [];
      for (const entry of await snapshot.read(uuids)) {
        const kind = entry.state === "live" ? entry.row?.kind : undefined;
        const child = kind && this.turn.published.includes(kind) && (await this.#findProtected(snapshot, entry));
        if (child) rejections.push({ uuid: entry.uuid, kind, error: describeCascade(child.row?.kind, child.uuid) });
      }
      return rejections;
    });
  }

  /** @throws ReplicaError `invalid_change` if the transaction deletes a mapped entry that has arrived since `check`. */
  async expectNoLoss(transaction: Transaction): Promise<void> {
    if (!this.#isNeeded) return;
    const { db, tables } = this.turn;
    for (const { after, before } of await outlineEffects(transaction, internalsOf(db).areaAttribute() ?? "area")) {
      if (after || !before || this.#released.has(before.uuid)) continue;
      const kind = findKind(db, before.view(), Object.keys(tables));
      if (kind) throw new ReplicaError("invalid_change", describeCascade(kind.name, before.uuid));
    }
  }

  async #findProtected(snapshot: EntrySnapshot, root: FoundEntry): Promise<FoundEntry | undefined> {
    const parents = new Set([root.uuid]);
    for (const uuid of parents) {
      const referrers = (await snapshot.readReferrers(uuid)) ?? [];
      for (let start = 0; start < referrers.length; start += BATCH_SIZE) {
        const found = await snapshot.read(referrers.slice(start, start + BATCH_SIZE));
        const children = found.filter(({ parent }) => parent?.cascades && parent.uuid === uuid);
        const child = await this.#findUnreleased(children);
        if (child) return child;
        for (const { row } of children) if (row && this.#ancestorKinds.has(row.kind)) parents.add(row.uuid);
      }
    }
    return undefined;
  }

  async #findUnreleased(entries: readonly FoundEntry[]): Promise<FoundEntry | undefined> {
    const { sql, tables } = this.turn;
    for (const { droppedColumns, kind, name } of await readTables(sql, tables)) {
      const ofKind = entries.filter(({ row }) => row?.kind === kind);
      if (ofKind.length === 0) continue;
      const uuids = ofKind.map(({ uuid }) => uuid);
      const [{ byUuid }, present] = [await readStoredRows(sql, uuids), await readPresentRows(sql, name, uuids)];
      for (const entry of ofKind) {
        const stored = byUuid.get(entry.uuid);
        const hasArrived =
          stored?.version.changedMicros === entry.changedMicros && !droppedColumns.includes(stored.facts.column ?? 0);
        if (!hasArrived || present.has(entry.uuid)) return entry;
        this.#released.add(entry.uuid);
      }
    }
    return undefined;
  }
}

const describeCascade = (kind: string | undefined, uuid: Uuid): string =>
  `Cascade: the view no longer has this row, but deleting its entry would also delete the ${kind} ${uuid}. Put the row back into the view, or delete the entry's children in SQL or in Concordat.`;
