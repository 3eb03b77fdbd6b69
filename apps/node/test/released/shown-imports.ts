/** The number of rows in `subscribers.csv`. */
export const SUBSCRIBER_COUNT = 4_000;

/** The contents of `imports.json`. */
export interface StoredImports {
  /** The time of the last write. Tests set their clock to it. */
  readonly shownAt: string;
  /** The lines of an export of the products. */
  readonly products: readonly unknown[];
  /** The number of rows that the interrupted import has written. */
  readonly importedSubscriberCount: number;
}
