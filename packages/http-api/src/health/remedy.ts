import { shellCommand } from "@concordat/storage/operating-system";

/** One action for an operator to take. */
export interface Step {
  /** The type of action. `run` is a shell command, and all other types are manual. */
  readonly act: Act;
  /** The origin of the node to act on. Absent for this node. */
  readonly on?: string;
  /** The program and its arguments, without `-c`. Present only for `run`. */
  readonly argv?: readonly string[];
  /** The instruction for a manual action, as a clause without a capital letter or full stop. */
  readonly words?: string;
}

/** The type of action in a remedy step. */
export type Act =
  | "run"
  /** Copy the printed certificate into a server.toml file. */
  | "pin-certificate"
  /** Change a setting in server.toml. */
  | "edit-configuration"
  /** Start a daemon, or open the network path to it. */
  | "make-reachable"
  | "restart"
  | "set-clock"
  | "make-room"
  /** Give a client a new token. */
  | "give-token"
  /** Choose one of the options shown. */
  | "decide"
  /** Repeat the command as another user. */
  | "change-user"
  /** Run a different version, or stop or replace a process. */
  | "replace-program"
  /** Replace one of the node's files. */
  | "replace-file"
  /** Wait, because the problem clears automatically. */
  | "wait";

/** One way to solve a problem, as a sequence of steps. */
export interface Way {
  /** The situation in which to choose this alternative, if the remedy has several. */
  readonly when?: string;
  readonly steps: readonly Step[];
}

/** The ways to solve a problem. A remedy has several alternatives only if the operator has to choose between them. */
export type Remedy = readonly Way[];

/** Creates a step that runs a `concordat` command on this node. */
export const run = (...args: readonly string[]): Step => ({ act: "run", argv: ["concordat", ...args] });

/** Creates a step that runs a program other than `concordat`. */
export const runProgram = (...argv: readonly string[]): Step => ({ act: "run", argv });

/** Creates a step that runs a `concordat` command on the node with the origin `on`. */
export const runOn = (on: string, ...args: readonly string[]): Step => ({ ...run(...args), on });

/**
 * Creates a step that runs a `concordat` command on an administrator node. If `administrator` is `undefined`, the
 * command runs on this node.
 */
export const runAsAdministrator = (administrator: string | undefined, ...args: readonly string[]): Step =>
  administrator === undefined ? run(...args) : runOn(administrator, ...args);

/** Creates a manual step, optionally on the node with the origin `on`. */
export const doing = (act: Exclude<Act, "run">, words: string, on?: string): Step => ({
  act,
  words,
  ...(on !== undefined && { on }),
});

/** Creates a remedy that consists of a single sequence of steps. */
export const oneWay = (...steps: readonly Step[]): Remedy => [{ steps }];

/**
 * Formats a step's command for a shell.
 *
 * @param file the path of this node's configuration file, if it must be passed to local commands with `-c`
 */
export const commandText = ({ argv = [], on }: Step, file?: string): string =>
  shellCommand(...argv, ...(isOwn(argv) && on === undefined && file !== undefined ? ["-c", file] : []));

const isOwn = ([program = "concordat"]: readonly string[]): boolean => program === "concordat";

/**
 * Formats a remedy as one line of text. `file` is the path of the configuration file, if it must be passed to commands
 * with `-c`.
 */
export const remedyText = (remedy: Remedy, file?: string): string =>
  remedy
    .map(({ when, steps }) => {
      const text = steps.map((step) => stepText(step, file)).join(", then ");
      return when === undefined ? text : `${when}, ${text}`;
    })
    .join("; ");

const stepText = (step: Step, file: string | undefined): string => {
  if (step.act !== "run") return step.words ?? "";
  return step.on === undefined ? commandText(step, file) : `on ${step.on}: ${commandText(step)}`;
};
