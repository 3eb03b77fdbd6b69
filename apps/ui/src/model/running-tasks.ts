import type { NodeStatus } from "@concordat/daemon";
import type { CatchingUpJson } from "@concordat/http-api/json";
import type { RefreshRun } from "./refresh-run.js";

export interface Task {
  readonly title: string;
  /** The progress, or `undefined` until the total size is known. */
  readonly progress: CatchingUpJson | undefined;
  readonly secondsLeft: number | undefined;
  /** Whether this browser tab started the task and can therefore stop it. */
  readonly isOwn: boolean;
}

export const runningTasks = ({ refresh, partners }: NodeStatus, run: RefreshRun | undefined): Task[] => {
  const own = run?.kind === "running" ? run : undefined;
  const origin = own?.origin ?? refresh?.origin;
  const pulls = partners.flatMap(({ origin: from, catchingUp }): Task[] =>
    catchingUp === undefined
      ? []
      : [{ title: `Pulling from ${from}`, progress: catchingUp, secondsLeft: catchingUp.secondsLeft, isOwn: false }],
  );
  if (origin === undefined) return pulls;
  const progress = own?.progress ?? refresh;
  return [{ title: `Refreshing from ${origin}`, progress, secondsLeft: undefined, isOwn: own !== undefined }, ...pulls];
};
