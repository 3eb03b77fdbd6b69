/** A view in the Data, Conflicts or History section, as encoded in the URL fragment. */
export type Route =
  | ({ readonly view: "history" } & HistoryRoute)
  | { readonly view: "import"; readonly kind?: string | undefined }
  | { readonly view: "conflicts" }
  | ({ readonly view: "table" } & TableRoute)
  | { readonly view: "entry"; readonly uuid: string }
  | ({ readonly view: "new" } & NewRoute);

export interface HistoryRoute {
  /** Whether to list the deleted entries instead of the transactions. */
  readonly isDeleted?: boolean;
  /** The ID of a single transaction to show. */
  readonly transaction?: string | undefined;
  /** The UUID of the entry whose transactions to list. */
  readonly entry?: string | undefined;
  /** Filters the transactions to actors whose name begins with these words. */
  readonly by?: string | undefined;
  readonly site?: string | undefined;
  /** The earliest time, in ISO 8601. */
  readonly since?: string | undefined;
  readonly cursor?: string | undefined;
}

export interface NewRoute {
  readonly kind?: string | undefined;
  /** The UUID of the entry to duplicate. */
  readonly from?: string | undefined;
  /** The UUID of a deleted entry to recreate. */
  readonly uuid?: string | undefined;
}

export interface TableRoute {
  readonly kind?: string | undefined;
  /** The search text. */
  readonly search?: string | undefined;
  readonly filter?: string | undefined;
  /** The attribute to sort by. A leading minus sign sorts in descending order. */
  readonly sort?: string | undefined;
  /** The pagination cursor of the current page. */
  readonly cursor?: string | undefined;
  /** The page number, starting at 1. */
  readonly page?: number | undefined;
}

export const parseRoute = (hash: string): Route | undefined => {
  const [path = "", query = ""] = hash.replace(/^#/, "").split(/\?(.*)/s);
  const parameters = new URLSearchParams(query);
  const get = (name: string): string | undefined => parameters.get(name) ?? undefined;
  if (path === "/history" || path === "/history/deleted") {
    const [transaction, entry, by, site, since, cursor] = ["transaction", "entry", "by", "site", "since", "cursor"].map(
      get,
    );
    return { view: "history", isDeleted: path !== "/history", transaction, entry, by, site, since, cursor };
  }
  if (path === "/import") return { view: "import", kind: get("kind") };
  if (path === "/conflicts") return { view: "conflicts" };
  if (path === "/data") {
    const page = Number(get("page") ?? 1);
    const kind = get("kind");
    const search = get("search");
    const filter = get("filter");
    return { view: "table", kind, search, filter, sort: get("sort"), cursor: get("cursor"), page };
  }
  if (path === "/new") return { view: "new", kind: get("kind"), from: get("from"), uuid: get("uuid") };
  const [, uuid] = /^\/entry\/([\w-]+)$/.exec(path) ?? [];
  return uuid === undefined ? undefined : { view: "entry", uuid };
};

export const addressOf = (route: Route): string => {
  switch (route.view) {
    case "history": {
      const { isDeleted, transaction, entry, by, site, since, cursor } = route;
      return `#/history${isDeleted ? "/deleted" : ""}${queryOf({ transaction, entry, by, site, since, cursor })}`;
    }
    case "import":
      return `#/import${queryOf({ kind: route.kind })}`;
    case "conflicts":
      return "#/conflicts";
    case "entry":
      return `#/entry/${route.uuid}`;
    case "new":
      return `#/new${queryOf({ kind: route.kind, from: route.from, uuid: route.uuid })}`;
    case "table": {
      const { kind, search, filter, sort, cursor, page = 1 } = route;
      return `#/data${queryOf({ kind, search, filter, sort, cursor, page: page > 1 ? `${page}` : undefined })}`;
    }
  }
};

const queryOf = (parameters: Readonly<Record<string, string | undefined>>): string => {
  const given = Object.entries(parameters).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]]));
  return given.length === 0 ? "" : `?${new URLSearchParams(given)}`;
};
