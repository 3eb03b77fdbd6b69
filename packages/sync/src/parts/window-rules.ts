import { type Entry, ReplicaError } from "@concordat/replica";
import {
  type EntryKind,
  type EntryKinds,
  expectMembers,
  expectOnlyOptions,
  messageOf,
  type Where,
} from "@concordat/replica/portable";
import { entryTestOf } from "@concordat/replica/sync";
import { childKindsOf, type Follower } from "../request/child-kinds.js";

/** About 100 years. The start of a longer window might not be a valid date. */
const KEEP_MS_MAX = 36_500 * 86_400_000;

/** One item of the option `windows`, without the types that are inferred from an application's schema. */
export interface WindowSettings {
  readonly by: string;
  readonly keepMs: number;
  readonly always?: Where | undefined;
}

/** A window that fits the schema. */
export interface KindWindow extends WindowSettings {
  readonly kind: EntryKind;
  /** Whether `by` has `format: "day"`. */
  readonly isByDay: boolean;
  readonly matchesAlways: ((entry: Entry) => boolean) | undefined;
}

/** The windows as they apply under one schema. Both maps are keyed by the name of a kind. */
export interface WindowRules {
  readonly windows: ReadonlyMap<string, KindWindow>;
  readonly followers: ReadonlyMap<string, Follower>;
  /** The windows that do not fit the schema. The route serves no entries while there are any. */
  readonly unfit: readonly { readonly kind: string; readonly message: string }[];
}

/**
 * Checks the form of the option `windows`, which does not depend on the schema.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const parseWindows = (given: object = {}): ReadonlyMap<string, WindowSettings> => {
  expectMembers(given, "windows");
  const windows = Object.entries(given).filter(([, window]) => window !== undefined) as [string, WindowSettings][];
  for (const [kind, window] of windows) {
    expectMembers(window, `settings of windows.${kind}`);
    expectOnlyOptions(window, { by: true, keepMs: true, always: true });
    const { always, by, keepMs } = window;
    if (typeof by !== "string") throw invalid(`windows.${kind}.by must name a date attribute, but got ${String(by)}.`);
    if (!(typeof keepMs === "number" && keepMs > 0 && keepMs <= KEEP_MS_MAX))
      throw invalid(`windows.${kind}.keepMs must be above 0 and at most 100 years, but got ${String(keepMs)}.`);
    if (always !== undefined) expectMembers(always, `conditions of windows.${kind}.always`);
  }
  return new Map(windows.map(([kind, window]) => [kind, { ...window }]));
};

/** Applies windows to a schema, and finds the kinds that follow them through `belongs`. */
export const resolveWindows = (given: ReadonlyMap<string, WindowSettings>, kinds: EntryKinds): WindowRules => {
  const windows = new Map<string, KindWindow>();
  const unfit: WindowRules["unfit"][number][] = [];
  for (const [name, settings] of given) {
    try {
      windows.set(name, resolveWindow(settings, kinds.byName.get(name)));
    } catch (error) {
      const message = `Devices cannot sync, because the window of the kind "${name}" does not fit the schema. ${messageOf(error)}`;
      unfit.push({ kind: name, message });
    }
  }
  const followers = new Map<string, Follower>();
  const limited = new Set(windows.keys());
  for (const parent of limited)
    for (const follower of childKindsOf(parent, kinds)) {
      if (limited.has(follower.kind.name)) continue;
      limited.add(follower.kind.name);
      followers.set(follower.kind.name, follower);
    }
  return { windows, followers, unfit };
};

const resolveWindow = (settings: WindowSettings, kind: EntryKind | undefined): KindWindow => {
  if (kind === undefined) throw invalid("The schema has no such kind. Correct the name, or declare the kind.");
  const { format, merge = "register", ordered, required, type } = kind.attributes.get(settings.by)?.rules ?? {};
  const isByDay = format === "day";
  if ((type !== "date" && !isByDay) || merge !== "register" || !ordered || !required)
    throw invalid(
      `Declare "${settings.by}" with type: "date" or format: "day", and with required: true, ordered: true.`,
    );
  return { ...settings, kind, isByDay, matchesAlways: settings.always && entryTestOf(kind, settings.always) };
};

const invalid = (message: string): ReplicaError => new ReplicaError("invalid_argument", message);
