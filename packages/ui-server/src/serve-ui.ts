import { randomBytes } from "node:crypto";
import { listenHttp } from "@concordat/http-api/server";
import { startAwakeClock } from "./awake-clock.js";
import { createUiApp, type UiAppOptions } from "./ui-app.js";
import { readUiFiles, type UiFiles } from "./ui-files.js";
import { keepPlace, readPlace, type UiPlace, urlOf } from "./ui-place.js";
import { UiSessions } from "./ui-session.js";

export interface ServeUiOptions extends Pick<UiAppOptions, "source" | "onEntry"> {
  /** The port, or 0 for any free port. Defaults to the port stored in `placeFile`. */
  readonly port?: number | undefined;
  /** The file that stores the port and the secret path for the next start. */
  readonly placeFile?: string | undefined;
  /** The directory of the built web UI. */
  readonly directory: string;
  /**
   * The content of `directory`, if it has already been read.
   *
   * @internal
   */
  readonly files?: UiFiles | undefined;
}

/**
 * A running web UI.
 *
 * @internal
 */
export interface ServedUi {
  /** The single-use link to the web UI. */
  readonly url: string;
  close(): Promise<void>;
}

/** Serves the web UI on a loopback port. Throws a `CommandError` if the port is unavailable. */
export const serveUi = async (options: ServeUiOptions): Promise<ServedUi> => {
  const { port, placeFile, directory, source, onEntry } = options;
  const kept = port === undefined && placeFile !== undefined ? await readPlace(placeFile) : undefined;
  const place = { port: port ?? 0, folder: randomSecret(), key: randomSecret() };
  const session = new UiSessions(randomSecret);
  const files = options.files ?? (await readUiFiles(directory));
  const awake = startAwakeClock();
  const serveAt = async ({ port: at, folder, key }: UiPlace) => {
    const app = createUiApp({ folder, key, session, files, source, nowMs: Date.now, awakeMs: awake.nowMs, onEntry });
    const server = await listenHttp((request) => app.fetch(request), { host: "127.0.0.1", port: at }, "--port");
    return { server, place: { port: Number(new URL(`http://${server.address}`).port), folder, key } };
  };
  // Another process may have taken the stored port since the last start.
  const served = (kept && (await serveAt(kept).catch(() => undefined))) ?? (await serveAt(place));
  if (port === undefined && placeFile !== undefined) await keepPlace(placeFile, served.place);
  const close = (): Promise<void> => {
    awake.stop();
    return served.server.close();
  };
  return { url: urlOf(served.place, session.newLink(awake.nowMs())), close };
};

/** Returns 256 random bits in URL-safe base64. */
const randomSecret = (): string => randomBytes(32).toString("base64url");
