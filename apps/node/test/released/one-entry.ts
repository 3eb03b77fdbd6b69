/** An entry as released versions return it, in any of their formats. */
export interface ShownEntry {
  readonly uuid: string;
  readonly conflictOf?: string;
  readonly attributes: object;
  readonly version?: string;
  readonly modifiedAt?: unknown;
}

export interface ShownConflict {
  readonly kind: string;
  readonly uuid: string;
  readonly winner?: ShownSide | undefined;
  readonly losers: readonly ShownSide[];
}

interface ShownSide {
  readonly uuid: string;
  readonly attributes?: Readonly<Record<string, unknown>>;
  readonly unread?: object;
}

/** Converts the output of a released version to the form that later versions return. */
export const withOneEntryPerUuid = <S extends ShownReplica>(shown: S): S => ({
  ...shown,
  ...(shown.totals && { totals: joinedTotals(shown, shown.totals) }),
  ...(shown.status && { status: { ...shown.status, totals: joinedTotals(shown, shown.status.totals) } }),
  entries: joinedEntries(shown.entries),
  conflicts: joinedConflicts(shown.conflicts),
});

export interface ShownReplica {
  readonly entries: readonly ShownEntry[];
  readonly conflicts: readonly ShownConflict[];
  readonly totals?: ShownTotals;
  readonly status?: { readonly totals: ShownTotals };
}

interface ShownTotals {
  readonly liveEntries: number;
}

const joinedTotals = ({ entries }: ShownReplica, totals: ShownTotals): ShownTotals => ({
  ...totals,
  liveEntries: totals.liveEntries - entries.filter(({ conflictOf }) => conflictOf).length,
});

/**
 * Merges the entries that two nodes created with the same UUID. Released versions return two entries, and later
 * versions return one entry with the newest values.
 */
export const joinedEntries = <E extends ShownEntry>(entries: readonly E[]): E[] => {
  const later = new Map(entries.flatMap((entry) => (entry.conflictOf ? [[entry.conflictOf, entry] as const] : [])));
  return entries
    .filter(({ conflictOf }) => conflictOf === undefined)
    .map((entry) => {
      const { attributes, modifiedAt } = later.get(entry.uuid) ?? {};
      if (attributes === undefined) return entry;
      const { version: _, ...rest } = entry;
      return { ...rest, modifiedAt, attributes: { ...entry.attributes, ...attributes } } as E;
    });
};

/**
 * Converts conflicts to the form that later versions list. A `creation` conflict becomes an `overwrite` conflict on the
 * `title` attribute.
 */
const joinedConflicts = <C extends ShownConflict>(conflicts: readonly C[]): object[] => {
  const others = conflicts.filter(({ kind }) => kind !== "creation");
  const titles = conflicts.flatMap(({ kind, winner, losers, ...rest }) => {
    const [later] = losers;
    if (kind !== "creation" || !winner || later?.attributes?.title === undefined) return [];
    const { uuid } = winner;
    const [shown, replaced] = [later, winner].map(({ attributes, unread: _, ...side }) => ({
      ...side,
      uuid,
      value: attributes?.title,
    }));
    const id = `overwrite.${uuid}.title`;
    return [{ ...rest, id, kind: "overwrite", attribute: "title", uuid, winner: shown, losers: [replaced] }];
  });
  const isOfEntry = ({ kind }: ShownConflict): boolean => kind === "overwrite" || kind === "deletion";
  return titles.reduce<object[]>((all, title) => {
    const next = others.findIndex((one) => isOfEntry(one) && one.uuid > title.uuid);
    return all.toSpliced(next < 0 ? others.findLastIndex(isOfEntry) + 1 : next, 0, title);
  }, others);
};
