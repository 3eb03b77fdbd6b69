// Internals that released versions exported by accident. They are kept for compatibility. Do not add to this list.

export {
  /** @deprecated This is internal to Concordat. @internal */
  attributesByKind,
  /** @deprecated This is internal to Concordat. @internal */
  countAreas,
  /** @deprecated This is internal to Concordat. @internal */
  type DeclaredKind,
  /** @deprecated This is internal to Concordat. @internal */
  type DeclaredKindPage,
  /** @deprecated This is internal to Concordat. @internal */
  declaredKinds,
  /** @deprecated This is internal to Concordat. @internal */
  durationText,
  /** @deprecated This is internal to Concordat. @internal */
  type EntryVisitor,
  /** @deprecated This is internal to Concordat. @internal */
  GroupTotals,
  /** @deprecated This is internal to Concordat. @internal */
  type KindDefaults,
  /** @deprecated This is internal to Concordat. @internal */
  type LinkReport,
  /** @deprecated This is internal to Concordat. @internal */
  lastChangesIn,
  /** @deprecated This is internal to Concordat. @internal */
  localTimeText,
  /** @deprecated This is internal to Concordat. @internal */
  mergeKindOf,
  /** @deprecated This is internal to Concordat. @internal */
  notesIn,
  /** @deprecated This is internal to Concordat. @internal */
  type Place,
  /** @deprecated This is internal to Concordat. @internal */
  type ProgramNotes,
  /** @deprecated This is internal to Concordat. @internal */
  readAhead,
  /** @deprecated This is internal to Concordat. @internal */
  reportOfError,
  /** @deprecated This is internal to Concordat. @internal */
  searchTest,
  /** @deprecated This is internal to Concordat. @internal */
  statedDefaults,
  /** @deprecated This is internal to Concordat. @internal */
  storedChange,
  /** @deprecated This is internal to Concordat. @internal */
  visitEntries,
  /** @deprecated This is internal to Concordat. @internal */
  wasDeleted,
} from "@concordat/replica";
