/** A view of the sections Data, Conflicts and History, as encoded in the URL fragment. */
export type Route =
  | { readonly view: "history" }
  | { readonly view: "conflicts" }
  | ({ readonly view: "table" } & TableRoute)
  | { readonly view: "entry"; readonly uuid: string }
  | ({ readonly view: "new" } & NewRoute);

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
  if (path === "/history") return { view: "history" };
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
    case "history":
    case "conflicts":
      return `#/${route.view}`;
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
