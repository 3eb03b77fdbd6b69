import type { NodeStatus } from "@concordat/daemon";
import { CommandError } from "@concordat/system";
import { CLEAR_SCREEN, everySecond } from "../terminal/every-second.js";
import { printable } from "../terminal/printable.js";
import { isTerminal } from "../terminal/standard-output.js";
import type { Terminal } from "../terminal/terminal.js";
import { type Seen, type StateChange, stateChanges } from "./status-changes.js";
import { statusLines } from "./status-lines.js";

/**
 * Shows the status until interrupted, even while the daemon restarts. On a terminal the screen is redrawn. Otherwise
 * each state change is printed once.
 */
export const watchStatus = (
  terminal: Terminal,
  read: () => Promise<NodeStatus>,
  file: string | undefined,
): Promise<never> => {
  const draws = isTerminal("stdout") && !terminal.json;
  let before: Seen | undefined;
  return everySecond(async () => {
    const seen = await readOrStopped(read);
    if (draws) await redraw(terminal, seen, file);
    else await tell(terminal, seen, stateChanges(before, seen));
    before = seen;
  });
};

/** Reads the status. A stopped daemon is not treated as an error, because it may restart. */
const readOrStopped = (read: () => Promise<NodeStatus>): Promise<Seen> =>
  read().catch((error: unknown) => {
    if (error instanceof CommandError && STOPPED.has(error.code)) return { stopped: error.message };
    throw error;
  });

const STOPPED: ReadonlySet<string> = new Set(["daemon_not_running", "daemon_gone"]);

const redraw = async (terminal: Terminal, seen: Seen, file: string | undefined): Promise<void> => {
  const nowMs = Date.now();
  const lines =
    "stopped" in seen ? [terminal.style.bad(printable(seen.stopped))] : statusLines(seen, terminal.style, nowMs, file);
  await terminal.write(new TextEncoder().encode(`${CLEAR_SCREEN}${lines.join("\n")}\n`));
};

/** Prints state changes. With `--json`, prints the complete status once for each batch of changes. */
const tell = async (terminal: Terminal, seen: Seen, changes: readonly StateChange[]): Promise<void> => {
  if (terminal.json && changes.length > 0) return terminal.print(JSON.stringify(seen));
  for (const change of changes) await terminal.print(`${new Date().toISOString()} ${changeLine(change)}`);
};

/** Formats a line such as `repl://b:8444 in-sync -> unreachable: …`. */
const changeLine = ({ of, from, to, message, remedy }: StateChange): string => {
  const states = from === undefined ? to : `${from} -> ${to ?? "gone"}`;
  return `${of} ${states}: ${printable(message)}${remedy === undefined ? "" : ` (${printable(remedy)})`}`;
};
