import type { EntryChange } from "../model/data/entry-change.js";

/** A change listener. `uuid` is undefined if any entry may have changed. `own` is set if this page made the change. */
export type OnChange = (uuid: string | undefined, own?: EntryChange) => void;

/**
 * Subscribes to the database's change feed while there are listeners and the page is visible. Browsers limit the number
 * of connections per server, and hidden tabs would otherwise exhaust that limit.
 */
export class ChangeFeed {
  readonly #listeners = new Set<OnChange>();
  #source: EventSource | undefined;

  constructor() {
    document.addEventListener("visibilitychange", () => this.#follow());
  }

  /** Adds a listener, and returns a function that removes it. */
  listen(onChange: OnChange): () => void {
    this.#listeners.add(onChange);
    this.#follow();
    return () => {
      this.#listeners.delete(onChange);
      this.#follow();
    };
  }

  tell(uuid: string | undefined, own?: EntryChange): void {
    for (const listener of this.#listeners) listener(uuid, own);
  }

  #follow(): void {
    const isWanted = this.#listeners.size > 0 && document.visibilityState === "visible";
    if (!isWanted) {
      this.#source?.close();
      this.#source = undefined;
    } else if (this.#source === undefined || this.#source.readyState === EventSource.CLOSED) this.#open();
  }

  #open(): void {
    const source = new EventSource("api/v1/changes");
    this.#source = source;
    // The stream does not include changes made before it opened, so listeners must reload.
    source.addEventListener("open", () => this.tell(undefined));
    source.addEventListener("reset", () => this.tell(undefined));
    for (const kind of ["put", "delete"] as const)
      source.addEventListener(kind, ({ data }: MessageEvent<string>) => this.tell(UUID.exec(data)?.[1]));
    // Browsers do not reconnect after an error response, which happens for example while the node restarts.
    source.addEventListener("error", () => {
      if (source.readyState === EventSource.CLOSED) setTimeout(() => this.#follow(), RETRY_MS);
    });
  }
}

/** The single change feed that all components share. */
export const databaseFeed = new ChangeFeed();

const RETRY_MS = 2_000;

/** Extracts the UUID from the start of an event, to avoid parsing data that may be large. */
const UUID = /^\{"uuid":"([^"]{36})"/;
