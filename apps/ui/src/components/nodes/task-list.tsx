import type { NodeStatus } from "@concordat/daemon";
import type { CatchingUpJson } from "@concordat/http-api/json";
import type { RefreshControl } from "../../daemon/use-refresh.js";
import { formatBytes, formatCount, formatDuration, formatEntries } from "../../model/quantity.js";
import { waitingText } from "../../model/renewal-text.js";
import { runningTasks, type Task } from "../../model/running-tasks.js";

export interface TaskListProps {
  readonly refresh: RefreshControl;
  readonly status: NodeStatus;
}

/** The maximum number of tasks to list, because a hub may pull from hundreds of sites at once. */
const TASKS_SHOWN = 3;

/** Lists the running tasks. The list is pinned to the bottom of the window so that it never shifts the layout. */
export const TaskList = ({ refresh, status }: TaskListProps) => {
  const { run } = refresh;
  const tasks = runningTasks(status, run);
  const { renewal } = status;
  if (tasks.length === 0 && renewal === undefined && run?.kind !== "ended") return null;
  return (
    <section class="tasks" aria-label="Running tasks">
      {tasks.slice(0, TASKS_SHOWN).map((task) => (
        <div class="task" key={task.title}>
          <p>{task.title}</p>
          <Progress task={task} />
          {task.isOwn && (
            <p class="hint">
              <button type="button" class="small" onClick={refresh.cancel}>
                Stop the refresh
              </button>{" "}
              Closing this page also stops the refresh. The data is left unchanged, and the next refresh resumes where
              this one stopped.
            </p>
          )}
        </div>
      ))}
      {tasks.length > TASKS_SHOWN && (
        <p class="task">{formatCount(tasks.length - TASKS_SHOWN)} more pulls are running.</p>
      )}
      {renewal && (
        <div class="task">
          <p>Renewing this node's certificate</p>
          <progress
            aria-label="Renewing this node's certificate"
            value={renewal.having.length}
            max={Math.max(1, renewal.having.length + renewal.waitingFor.length)}
          />
          <span>{waitingText(renewal)}</span>
        </div>
      )}
      <div role="status">
        {run?.kind === "ended" && (
          <div class={`task outcome ${run.isGood ? "well" : "trouble"}`}>
            <p>{run.message}</p>
            <button type="button" class="quiet" onClick={refresh.dismiss}>
              Dismiss
            </button>
          </div>
        )}
      </div>
    </section>
  );
};

const Progress = ({ task: { title, progress, secondsLeft } }: { readonly task: Task }) => {
  if (progress === undefined || progress.entriesEstimate === 0) return <progress aria-label={title} />;
  const total = Math.max(progress.entries, progress.entriesEstimate);
  return (
    <>
      <progress aria-label={title} value={progress.entries} max={total} />
      <span class="figure">{progressText(progress, total, secondsLeft)}</span>
    </>
  );
};

const progressText = ({ entries, bytes }: CatchingUpJson, total: number, secondsLeft: number | undefined): string => {
  const left = secondsLeft === undefined ? "" : ` · about ${formatDuration(secondsLeft * 1_000)} left`;
  return `${formatCount(entries)} of about ${formatEntries(total)} · ${formatBytes(bytes)}${left}`;
};
