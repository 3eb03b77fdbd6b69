import { LINE, RESTORED } from "@concordat/crdt";
import type { AttributeName } from "@concordat/protocol";
import { type EntryAttribute, type EntryKind, KIND } from "../api/entry-kinds.js";
import type { DeclaredMerges } from "../database/constraint-index.js";

/** What the schema says about reading one stored register. */
interface RegisterRules {
  readonly name: AttributeName;
  readonly attribute: EntryAttribute | undefined;
  /** Whether the attribute is a date in entries of all kinds. */
  readonly isDate: boolean;
  /** Whether `plainEntryView` can read an entry that has this register. */
  readonly isSimple: boolean;
}

/** The number of leading attributes in a record whose rules are cached. */
const POSITIONS_MAX = 64;

const FIRST_SURROGATE = 0xd800;

/** The rules for reading the entries of one kind, or for reading entries without a kind's API. */
export class ReadPlan {
  static readonly #known = new WeakMap<EntryKind | DeclaredMerges, ReadPlan>();

  readonly attributes: readonly EntryAttribute[];
  readonly #recent: RegisterRules[] = [];

  private constructor(
    readonly merges: DeclaredMerges,
    readonly kind: EntryKind | undefined,
  ) {
    this.attributes = [...(kind?.attributes.values() ?? [])];
  }

  static of(merges: DeclaredMerges, kind: EntryKind | undefined): ReadPlan {
    const known = ReadPlan.#known.get(kind ?? merges);
    if (known?.merges === merges) return known;
    const plan = new ReadPlan(merges, kind);
    ReadPlan.#known.set(kind ?? merges, plan);
    return plan;
  }

  /** Returns whether `plainEntryView` can read an entry in which this attribute is more than a plain register. */
  isSimpleState(name: string): boolean {
    // Such a name may sort differently as UTF-8 bytes and as a UTF-16 string.
    for (let at = 0; at < name.length; at += 1) if (name.charCodeAt(at) >= FIRST_SURROGATE) return false;
    return name !== KIND && name !== LINE && name !== RESTORED;
  }

  /** Returns the rules for the register at `position` in a record. Most records of a kind have the same layout. */
  rulesAt(position: number, name: AttributeName): RegisterRules {
    const recent = this.#recent[position];
    if (recent?.name === name) return recent;
    const { kind, merges } = this;
    const { text, sortsAsBytes } = name;
    const attribute = kind?.byStored.get(text);
    const isSet = merges.ofKinds?.sets.has(text) && (kind === undefined || attribute?.rules.merge === "set");
    const isSimple = sortsAsBytes && !isSet && attribute?.rules.merge !== "map" && typeof merges.get(text) !== "string";
    const rules = { name, attribute, isDate: merges.dates?.has(text) === true, isSimple };
    if (position < POSITIONS_MAX) this.#recent[position] = rules;
    return rules;
  }
}
