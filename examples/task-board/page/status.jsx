import { useLiveQuery } from "concordat/client/react";

export const Indicator = ({ status: { hasData, problem, unsent }, onLogInAgain, onSwitchDatabase }) => {
  const waiting = unsent > 0 ? ` · ${unsent} unsent` : "";
  if (["unauthorized", "wrong_user", "closed"].includes(problem?.code))
    return (
      <button type="button" className="indicator warning" onClick={onLogInAgain}>
        Log in again{waiting}
      </button>
    );
  if (problem?.code === "wrong_database")
    return (
      <button type="button" className="indicator warning" title={problem.message} onClick={onSwitchDatabase}>
        The server has another database{waiting}
      </button>
    );
  const working = unsent > 0 || !hasData ? "Syncing" : "Up to date";
  const failing = problem?.code === "offline" ? "Offline" : "Cannot sync";
  return (
    <output className={problem ? "indicator warning" : "indicator"} title={problem?.message}>
      {problem ? failing : working}
      {waiting}
    </output>
  );
};

/** Keeps the last write to each field, because every keystroke is a write. */
const latestOf = (writes) => [
  ...new Map(writes.map((write) => [`${write.op} ${write.uuid} ${Object.keys(write.changes)}`, write])).values(),
];

export const Rejections = ({ db, rejected, report }) => {
  const tasks = useLiveQuery(() => db.kinds.task.live(), [db]);
  const describe = ({ op, uuid, changes }) => {
    const current = tasks?.entries.find((entry) => entry.uuid === uuid)?.attributes;
    const title = current?.title ?? changes.title;
    const task = title ? `“${title}”` : "a task";
    if (op !== "modify") return `${op === "create" ? "Adding" : "Deleting"} ${task}`;
    if ("title" in changes) return `Renaming ${task} to “${changes.title}”`;
    if ("notes" in changes) return `Changing the notes of ${task} from “${current?.notes ?? ""}” to “${changes.notes}”`;
    return changes.votes ? `Voting for ${task}` : `Moving ${task}`;
  };
  if (rejected.length === 0) return null;
  return (
    <aside aria-label="Rejected changes">
      <h2>These changes were not saved</h2>
      <ul>
        {rejected.map(({ id, mayHaveBeenApplied, message, writes }) => (
          <li key={id}>
            <p>
              <strong>{latestOf(writes).map(describe).join(", ")}.</strong> {message}
              {mayHaveBeenApplied && " An earlier attempt may have been saved."}
            </p>
            <button type="button" onClick={() => report(db.retry(id))}>
              Try again
            </button>
            <button type="button" onClick={() => report(db.discard(id))}>
              Discard
            </button>
          </li>
        ))}
      </ul>
    </aside>
  );
};
