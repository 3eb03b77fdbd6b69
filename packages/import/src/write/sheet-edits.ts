import type { Uuid } from "@concordat/replica";
import { otherForms, type Verdict, verdictOf } from "./cell-verdict.js";
import { type Base, type Cell, cellHashOf, exportedBase, nameOfCell } from "./cells.js";
import type { CounterEdit } from "./counter-edit.js";
import { hashOfAttribute } from "./entry-life.js";
import type { ImportNotes } from "./import-notes.js";
import type { ExportSign, ImportRequest, ImportRow } from "./import-request.js";
import { isEqual, shortHashOf } from "./print.js";
import { addReceipt, DECLINED, isApplied, mayHaveDropped, type Receipt } from "./receipts.js";

/** What a receipt records for a cell that has its exported value, and for a cell that was emptied. */
const UNEDITED = "=";
const EMPTIED = "";

/** `unedited` means that no copy of the export has changed the cell, so the export's own value is not meant. */
export type SheetVerdict = Verdict | "unedited";

/** Returns the time at which the entry of an exported CSV row had last been modified. */
export const exportedMicros = ({ base }: ImportRow): number | undefined => {
  const [, micros] = / t=(\d+)/.exec(base ?? "") ?? [];
  return micros === undefined ? undefined : Number(micros);
};

export const keyOf = (cell: Cell): string => hashOfAttribute(cell.name) + shortHashOf(nameOfCell(cell));

/**
 * Decides which cells of an exported CSV row are new edits. A cell is compared with what the same sheet said when it
 * was last imported on any node, or else with the export. Only the same path on the same machine is known to be the
 * same sheet, because the copies of several people often have the same name.
 */
export class SheetEdits {
  readonly source: string;
  readonly signs = new Set<ExportSign>();
  /** The cells for the new receipt. */
  readonly #said = new Map<string, string>();
  readonly #judged = new Set<string>();
  readonly #exported: Base;
  readonly #ofExport: readonly Receipt[];
  readonly #ofSheet: readonly Receipt[];
  /** Whether the entry may have lost the receipts of this export, so that its edits may have been applied already. */
  readonly #mayBeForgotten: boolean;

  constructor(
    private readonly notes: ImportNotes,
    private readonly request: ImportRequest,
    private readonly row: ImportRow,
    private readonly receipts: readonly Receipt[],
  ) {
    this.source = shortHashOf(row.base ?? "");
    this.#exported = exportedBase(row) as Base;
    this.#ofExport = receipts.filter(({ source }) => source === this.source);
    this.#mayBeForgotten = mayHaveDropped(receipts, exportedMicros(row) ?? 0);
    this.#ofSheet = this.#ofExport.filter(({ sheet }) => sheet === request.sheet);
  }

  /** Whether the row says anything that the entry's receipts lack. */
  get hasNews(): boolean {
    return this.#news().length > 0;
  }

  judge(cell: Cell): SheetVerdict {
    const { file, here } = cell;
    const name = nameOfCell(cell);
    const key = keyOf(cell);
    const hashOf = (json: Cell["file"]): string => cellHashOf(this.row.uuid, name, json);
    const base = this.#exported;
    const forms = file === undefined ? [] : [file, ...otherForms(file)];
    const wasExported =
      file === undefined
        ? !base(name) && !(here !== undefined && base(name, here))
        : forms.some((json) => base(name, json));
    const said = wasExported ? UNEDITED : file === undefined ? EMPTIED : hashOf(file);
    const saysSame = (other: string): boolean => other === said || forms.some((json) => hashOf(json) === other);
    return this.#decide(key, said, saysSame, isEqual(file, here), (own) =>
      verdictOf(
        cell,
        own === UNEDITED ? base : (_, json) => (json === undefined ? own !== EMPTIED : hashOf(json) === own),
        false,
      ),
    );
  }

  /**
   * Returns the verdict on a counter, and the amount to add if the cell is written.
   *
   * @param noted the value that the node's own notes have for this cell
   * @param mayBeApplied whether the entry can have the edit without a receipt, because it is a copy
   */
  judgeCounter(edit: CounterEdit, here: number, noted: number | undefined, mayBeApplied: boolean) {
    const { name, from, to, isEmpty } = edit;
    const said = to === from ? UNEDITED : String(to);
    let added = 0;
    const key = `#${shortHashOf(name)}`;
    const verdict = this.#decide(
      key,
      said,
      (other) => other === said,
      isEmpty && here === 0,
      (own) => {
        const before = own === UNEDITED ? (noted ?? from) : Number(own);
        // An emptied cell asks for no value, which a subtraction yields only if the counter has not changed.
        if (isEmpty && here !== before) return "contested";
        added = own === UNEDITED && mayBeApplied && here === to ? 0 : to - before;
        return added === 0 ? "kept" : "taken";
      },
    );
    if (verdict !== "contested") return { verdict, added };
    // The amount applies if the user lets the file overwrite the other copy's edit.
    const latest = this.#latest(key) ?? (this.#mayBeForgotten ? here : UNEDITED);
    return { verdict, added: to - (isEmpty ? here : latest === UNEDITED ? from : Number(latest)) };
  }

  /** Leaves a cell out of the receipt, so that the next import judges it again. */
  forget(cell: Cell): void {
    this.#said.delete(keyOf(cell));
  }

  /** Stores the receipt, if the row has said anything new. */
  async save(uuid: Uuid): Promise<void> {
    const { notes, receipts, request, source } = this;
    const cells = Object.fromEntries(this.#news());
    if (Object.keys(cells).length === 0) return;
    await addReceipt(notes, request, uuid, receipts, { source, cells });
  }

  /**
   * The rule for all cells.
   *
   * @param merge compares the cell with the entry, given what the sheet said before
   */
  #decide(
    key: string,
    said: string,
    saysSame: (other: string) => boolean,
    isInEntry: boolean,
    merge: (own: string) => Verdict,
  ): SheetVerdict {
    this.#judged.add(key);
    const own = this.#ofSheet.findLast(({ cells }) => key in cells)?.cells[key]?.replace(DECLINED, "");
    const recorded = this.#latest(key);
    const latest = recorded ?? UNEDITED;
    if (own === undefined && said === UNEDITED && latest === UNEDITED) return "unedited";
    const { replaces, keepsChanges, appliesEdits } = this.request;
    if (said !== UNEDITED) this.signs.add(own !== undefined && saysSame(own) ? "kept-edit" : "new-edit");
    if (own !== undefined && saysSame(own) && !replaces) return "kept";
    // If another copy of the export has changed the cell since, this copy may either correct that edit or not know it.
    const isInLine = latest === (own ?? UNEDITED) && !(recorded === undefined && this.#mayBeForgotten);
    const verdict = saysSame(latest) || isInEntry ? "kept" : isInLine ? merge(latest) : "contested";
    if (said === UNEDITED && verdict === "taken") this.signs.add("dropped-edit");
    const isRepeated = own === said && latest === said;
    if (isRepeated) return verdict;
    if (verdict !== "contested" || appliesEdits || replaces) this.#said.set(key, said);
    else if (keepsChanges) this.#said.set(key, DECLINED + said);
    return verdict;
  }

  /** Returns what any copy of the export last said in a cell. Another copy's declined value has had no effect. */
  #latest(key: string): string | undefined {
    const counts = (one: Receipt): boolean =>
      this.#ofSheet.includes(one) ? key in one.cells : isApplied(one.cells[key]);
    return this.#ofExport.findLast(counts)?.cells[key]?.replace(DECLINED, "");
  }

  /** A set element or map key that the sheet has added, and that both sides now lack, is no longer among the cells. */
  #news(): [string, string][] {
    const attributes = Object.keys(this.row.attributes).map(hashOfAttribute);
    const last = new Map(this.#ofSheet.flatMap(({ cells }) => Object.entries(cells)));
    const isGone = ([key, said]: [string, string]): boolean =>
      !this.#judged.has(key) &&
      isApplied(said) &&
      said !== EMPTIED &&
      said !== UNEDITED &&
      attributes.some((one) => key.startsWith(one));
    return [...this.#said, ...[...last].filter(isGone).map(([key]): [string, string] => [key, UNEDITED])];
  }
}
