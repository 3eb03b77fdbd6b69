import type { Replica } from "@concordat/replica";
import { replicaSource, type ServedUi, serveUi } from "@concordat/ui-server";

export interface Region {
  readonly locale: string;
  readonly timeZone: string;
  /** An instant in the second pass of the period that is repeated when the clocks go back. */
  readonly repeatedTime: string;
}

export const REGIONS: readonly Region[] = [
  { locale: "en-US", timeZone: "America/New_York", repeatedTime: "2026-11-01T06:30:00.123Z" },
  { locale: "de-DE", timeZone: "Europe/Berlin", repeatedTime: "2026-10-25T01:30:00.123Z" },
  { locale: "fr-FR", timeZone: "Australia/Lord_Howe", repeatedTime: "2026-04-04T15:15:00.123Z" },
];

/** Gives this process a browser's locale and time zone, until the returned function is called. */
export const enterRegion = ({ locale, timeZone }: Region): (() => void) => {
  const [original, { TZ = "UTC" }] = [Number.prototype.toLocaleString, process.env];
  const { format } = new Intl.NumberFormat(locale);
  // Node.js reads its default locale only at startup.
  Number.prototype.toLocaleString = function (this: number) {
    return format(this);
  };
  process.env.TZ = timeZone;
  return () => {
    Number.prototype.toLocaleString = original;
    process.env.TZ = TZ;
  };
};

export const NETWORK_FAULTS = ["lost request", "lost response", "lost response and restart", "silent resend"] as const;

const { fetch } = globalThis;

/** Serves the web UI for a replica, and makes `fetch` behave as it does in a tab of that web UI. */
export class Browser {
  /** What happens to the next write. */
  fault: (typeof NETWORK_FAULTS)[number] | undefined;
  /** Whether the node has accepted the last write that had a fault. */
  wasAccepted = false;
  #ui: ServedUi | undefined;
  #cookie = "";

  constructor(private readonly replica: Replica) {}

  async open(): Promise<void> {
    const source = replicaSource(this.replica, { name: "shop", isReadOnly: false });
    this.#ui = await serveUi({ source, directory: "", files: new Map(), onEntry: () => undefined });
    const { headers } = await this.#send("session", { method: "POST", body: new URL(this.#ui.url).hash.slice(1) });
    this.#cookie = headers.get("set-cookie")?.split(";")[0] ?? "";
    globalThis.fetch = (path, init = {}) => this.#sendWithFault(String(path), init);
  }

  async close(): Promise<void> {
    globalThis.fetch = fetch;
    await this.#ui?.close();
  }

  async #sendWithFault(path: string, init: RequestInit): Promise<Response> {
    const { fault } = this;
    if (fault === undefined || init.method !== "POST") return this.#send(path, init);
    this.fault = undefined;
    const lost = fault === "lost request" ? undefined : await this.#send(path, init);
    await lost?.text();
    this.wasAccepted = lost?.ok === true;
    if (fault === "silent resend") return this.#send(path, init);
    if (fault === "lost response and restart") await this.close().then(() => this.open());
    throw new TypeError("Failed to fetch");
  }

  #send(path: string, init: RequestInit): Promise<Response> {
    const url = new URL(path, this.#ui?.url);
    return fetch(url, { ...init, headers: { ...init.headers, origin: url.origin, cookie: this.#cookie } });
  }
}
