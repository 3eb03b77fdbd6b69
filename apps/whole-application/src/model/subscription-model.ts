import { mayRead, type Rights } from "./rights.js";
import { areaOf, findRow, type KindName, parentUuidOf, type Row, type Rows } from "./row.js";

/** The entries that a user receives in addition to the window, and the entries that the user receives only that way. */
export interface Subscriptions {
  /** The entries that the user has opened. They may be unreadable, deleted, or not yet on the node. */
  readonly opened: readonly string[];
  /** The user also follows every order with this status, which a query on the node finds in all areas. */
  readonly status: string | undefined;
  /** In these areas, the entries of these kinds are sent only on demand. */
  readonly onDemand: { readonly areas: readonly string[]; readonly kinds: readonly KindName[] };
}

export const NO_SUBSCRIPTIONS: Subscriptions = { opened: [], status: undefined, onDemand: { areas: [], kinds: [] } };

/** Returns the UUIDs that `subscriptionsOf` returns on a node with these rows. */
export const listedUuids = (rows: Rows, { opened, status }: Subscriptions): string[] => [
  ...opened,
  ...rows.filter(({ fields, kind }) => kind === "order" && fields.status === status).map(({ uuid }) => uuid),
];

/** Returns the readable rows that are listed, or that descend from a listed row within its area. */
export const subscribedRows = (rows: Rows, rights: Rights, subscriptions: Subscriptions): Rows => {
  const listed = new Set(listedUuids(rows, subscriptions));
  const isSubscribed = (row: Row): boolean => {
    if (!mayRead(rights, row)) return false;
    if (listed.has(row.uuid)) return true;
    const parent = findRow(rows, parentUuidOf(row));
    return parent !== undefined && areaOf(parent) === areaOf(row) && isSubscribed(parent);
  };
  return rows.filter(isSubscribed);
};

export const isOnDemand = ({ onDemand }: Subscriptions, row: Row): boolean =>
  onDemand.areas.includes(areaOf(row)) && onDemand.kinds.includes(row.kind);
