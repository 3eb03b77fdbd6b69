import { randomBytes } from "node:crypto";
import { listenHttp } from "@concordat/http-api/server";
import { startAwakeClock } from "./awake-clock.js";
import { createUiApp, type UiAppOptions } from "./ui-app.js";
import { readUiFiles } from "./ui-files.js";
import { keepPlace, readPlace, type UiPlace, urlOf } from "./ui-place.js";
import { UiSessions } from "./ui-session.js";

export interface ServeUiOptions extends Pick<UiAppOptions, "source" | "onEntry"> {
  /** 0 for any free port; by default that of `placeFile`. */
  readonly port?: number | undefined;
  /** Keeps the port and the address for the next start. */
  readonly placeFile?: string | undefined;
  /** Of the built page. */
  readonly directory: string;
}

export interface ServedUi {
  /** The link, which works once. */
  readonly url: string;
  close(): Promise<void>;
}

/** Serves the page on a loopback port. Throws a `CommandError` if the port is unavailable. */
export const serveUi = async (options: ServeUiOptions): Promise<ServedUi> => {
  const { port, placeFile, directory, source, onEntry } = options;
  const kept = port === undefined && placeFile !== undefined ? await readPlace(placeFile) : undefined;
  const place = { port: port ?? 0, folder: randomSecret(), key: randomSecret() };
  const session = new UiSessions(randomSecret);
  const files = await readUiFiles(directory);
  const awake = startAwakeClock();
  const serveAt = async ({ port: at, folder, key }: UiPlace) => {
    const app = createUiApp({ folder, key, session, files, source, nowMs: Date.now, awakeMs: awake.nowMs, onEntry });
    const server = await listenHttp((request) => app.fetch(request), { host: "127.0.0.1", port: at }, "--port");
    return { server, place: { port: Number(new URL(`http://${server.address}`).port), folder, key } };
  };
  // Another program may have the port by now.
  const served = (kept && (await serveAt(kept).catch(() => undefined))) ?? (await serveAt(place));
  if (port === undefined && placeFile !== undefined) await keepPlace(placeFile, served.place);
  const close = (): Promise<void> => {
    awake.stop();
    return served.server.close();
  };
  return { url: urlOf(served.place, session.newLink(awake.nowMs())), close };
};

/** 256 bits, encoded for a URL. */
const randomSecret = (): string => randomBytes(32).toString("base64url");
