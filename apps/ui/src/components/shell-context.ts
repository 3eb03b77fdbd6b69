import type { Overview } from "@concordat/cli";
import { createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Daemon } from "../daemon/daemon.js";
import type { Capabilities } from "../model/capabilities.js";
import { labelOf } from "../model/node-rows.js";

/** The services and state that all sections share. */
export interface ShellContext {
  readonly daemon: Daemon;
  /** The node's state, which is polled every second. */
  readonly overview: Overview;
  /** The actions that the node allows. Components must not offer other actions. */
  readonly can: Capabilities;
  /** The command-line option to append to commands for this node, with a leading space. It may be empty. */
  readonly suffix: string;
  /** The current time according to the node's clock. */
  readonly nowMs: number;
  /** Polls the node's state immediately, for use after an action. */
  readonly poll: () => void;
  /** Sets the title of the browser tab. */
  readonly onTitle: (title: string | undefined) => void;
}

export const ShellContext = createContext<ShellContext | undefined>(undefined);

export const useShell = (): ShellContext => useContext(ShellContext) as ShellContext;

/** Returns the name of the node that serves the web UI. */
export const useOwnLabel = (): string => labelOf(useShell().overview.status.origin ?? "standalone node");
