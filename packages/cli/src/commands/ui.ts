import { setTimeout as wait } from "node:timers/promises";
import type { Command } from "@commander-js/extra-typings";
import type { Config } from "@concordat/config";
import { namedFile } from "@concordat/daemon/files";
import { commandText } from "@concordat/http-api/json";
import { EXIT_CODE, type ExitCode } from "@concordat/system";
import { isDaemonListening } from "@concordat/system/sockets";
import type { ServedUi, UiSource } from "@concordat/ui-server";
import { linkOfRunning, placeFileOf, replicaSource, serveUi } from "@concordat/ui-server";
import { readUiFiles, type UiFiles } from "@concordat/ui-server/internal";
import { type DaemonClient, withDaemon } from "../client/daemon-client.js";
import { directoryConfig } from "../client/data-directory.js";
import type { Terminal } from "../terminal/terminal.js";
import { usageError } from "../terminal/usage-error.js";
import { openBrowser, type RedirectFile } from "../ui/open-browser.js";
import { declareRootNeeds, defineCommand } from "./command-context.js";

const LINK_ADVICE = "Open this link in a browser on this machine within ten minutes. It works once.";

/** How long a browser has to read the redirect file, if another process serves the web UI. */
const BROWSER_START_MS = 15_000;

export const addUi = (program: Command, { uiDirectory }: { readonly uiDirectory: string }): void => {
  const command = program
    .command("ui")
    .description("Serve the web UI to a browser on this machine until you press Ctrl-C. The printed link works once.")
    .argument("[folder]", "The data directory of an application, to browse instead of a node.")
    .option("--port <number>", "The port on 127.0.0.1, or 0 for any free port. Defaults to the port used last time.")
    .option("--read-only", "Disable all changes in the web UI.")
    .option("--no-open", "Print the link without opening a browser.");
  const example = "concordat ui --port 8446 --no-open\nconcordat ui ./data";
  let files: UiFiles | undefined;
  declareRootNeeds(command, ({ port }, folder) => ({
    dataDirectory: folder,
    address: { host: "127.0.0.1", port: Number.parseInt(port ?? "0", 10) },
    preload: async () => {
      files = await readUiFiles(uiDirectory);
    },
  }));
  defineCommand(command, example, async (context, options, folder) => {
    const port = options.port === undefined ? undefined : portOf(options.port);
    // The node's user must not choose a browser that runs with root's environment.
    const opens = options.open && context.privileges.user === undefined;
    const isReadOnly = options.readOnly === true;
    // A read-only UI uses a separate address, so that its link can never lead to a UI that allows writes.
    const placeOf = (directory: string): string | undefined => (isReadOnly ? undefined : placeFileOf(directory));
    const serve = async (source: UiSource, placeFile?: string): Promise<ExitCode> => {
      const running = port === undefined && placeFile !== undefined ? await linkOfRunning(placeFile) : undefined;
      if (running !== undefined) {
        await offerLinkToRunning(context.terminal, opens, running);
        return EXIT_CODE.ok;
      }
      await serveUntilInterrupted(
        context.terminal,
        opens,
        await serveUi({
          port,
          placeFile,
          directory: uiDirectory,
          files,
          source,
          onEntry: (entry) => context.terminal.say(ENTRIES[entry]),
        }),
      );
      return EXIT_CODE.ok;
    };
    const serveRunning = async (daemon: DaemonClient, file: string, { dbPath }: Config): Promise<ExitCode> => {
      // Fail here if the node is unavailable, rather than later in the browser.
      await daemon.json({ method: "GET", path: "/livez" });
      const { nodeSource } = await import("../ui/node-source.js");
      return serve(nodeSource(daemon, { commandSuffix: commandSuffixOf(file), isReadOnly }), placeOf(dbPath));
    };
    const directory = folder ?? (context.isApplication ? context.file : undefined);
    if (directory === undefined)
      return context.withDaemon(async (daemon) => serveRunning(daemon, context.file, await context.loadConfig()));
    const config = directoryConfig(directory);
    if (await isDaemonListening(config.adminBindPath).catch(() => false))
      return withDaemon({ file: directory, config, onWaiting: context.onWaiting }, (daemon) =>
        serveRunning(daemon, directory, config),
      );
    const { openFolder } = await import("@concordat/daemon/stopped");
    const replica = await openFolder(directory, { converts: true });
    const source = replicaSource(replica, { name: directory, isReadOnly });
    return serve(source, placeOf(directory)).finally(() => replica.close());
  });
};

const serveUntilInterrupted = async (terminal: Terminal, opens: boolean, ui: ServedUi): Promise<void> => {
  const ended = interrupted();
  try {
    const opened = await offerLink(terminal, opens, ui.url, `${LINK_ADVICE} Press Ctrl-C to stop.`);
    await ended;
    await opened?.remove();
  } finally {
    // An open server would keep the process running after an error.
    await ui.close();
  }
};

const offerLinkToRunning = async (terminal: Terminal, opens: boolean, url: string): Promise<void> => {
  const ended = new AbortController();
  void interrupted().then(() => ended.abort());
  terminal.say(
    "Another `concordat ui` process is already serving this web UI. The link works until that process exits.",
  );
  const opened = await offerLink(terminal, opens, url, LINK_ADVICE);
  if (opened === undefined) return;
  await wait(BROWSER_START_MS, undefined, { signal: ended.signal }).catch(() => undefined);
  await opened.remove();
};

/** Prints the link, and opens it in a browser if possible. The caller removes the returned file. */
const offerLink = async (
  terminal: Terminal,
  opens: boolean,
  url: string,
  advice: string,
): Promise<RedirectFile | undefined> => {
  await terminal.print(terminal.json ? JSON.stringify({ url }) : url);
  if (!terminal.json) terminal.say(advice);
  const opened = opens && terminal.interactive ? await openBrowser(url) : undefined;
  if (opened) terminal.say("If the web UI does not appear, paste the link into your browser.");
  return opened;
};

const ENTRIES = {
  entered: "The link was opened in a browser.",
  refused: "Rejected a link that was already used, expired or invalid. If that was not you, press Ctrl-C.",
} as const;

const portOf = (text: string): number => {
  const port = /^\d{1,5}$/.test(text) ? Number(text) : Number.NaN;
  if (port <= 65_535) return port;
  throw usageError(`--port must be a number from 0 to 65535, but got ${JSON.stringify(text)}.`);
};

/** Returns the `-c` option for commands shown in the web UI, or an empty string for the default configuration file. */
const commandSuffixOf = (file: string): string => {
  const named = namedFile(file);
  return named === undefined ? "" : ` ${commandText({ act: "run" }, named)}`;
};

const interrupted = (): Promise<void> =>
  new Promise((resolve) => {
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.once(signal, () => resolve());
  });
