import { useDraft, useLiveQuery } from "concordat/client/react";
import { useState } from "react";
import { Indicator, Rejections } from "./status.jsx";

const COLUMNS = { todo: "To do", doing: "In progress", done: "Done" };

export const Board = ({ db, account, onLogOut, onLogInAgain }) => {
  const [team, setTeam] = useState(account.teams[0]);
  const [error, setError] = useState();
  const status = useLiveQuery(() => db.liveStatus(), [db]) ?? db.status();
  const tasks = useLiveQuery(() => db.kinds.task.live({ where: { area: team }, orderBy: "addedAt" }), [db, team]);

  // A write fails at once only if it cannot be stored on this device, for example because the disk is full.
  const report = (writing) =>
    writing.then(
      () => setError(undefined),
      (failure) => setError(failure.message),
    );
  const add = (event) => {
    event.preventDefault();
    const form = new FormData(event.target);
    const [title, isPrivate] = [form.get("title"), form.has("isPrivate")];
    report(db.kinds.task.create({ area: team, title, isPrivate, author: account.user, addedAt: new Date() }));
    event.target.reset();
  };

  // Only a person can know whether the database was replaced on purpose.
  const switchDatabase = async () => {
    if (!confirm("Replace the tasks on this device with those of the server's new database?")) return;
    const last = (await db.switchDatabase()).unverified.at(-1);
    if (last) alert(`The new database may lack your changes up to ${last.madeAt.toLocaleString()}. Check your tasks.`);
  };

  return (
    <>
      <header>
        <h1>Task board</h1>
        <nav aria-label="Teams">
          {account.teams.map((name) => (
            <button key={name} type="button" aria-pressed={name === team} onClick={() => setTeam(name)}>
              {name}
            </button>
          ))}
        </nav>
        <Indicator status={status} onLogInAgain={onLogInAgain} onSwitchDatabase={() => report(switchDatabase())} />
        <button type="button" onClick={() => report(onLogOut())}>
          Log out {account.user}
        </button>
      </header>
      <main>
        {error && <p role="alert">{error}</p>}
        <Rejections db={db} rejected={status.rejected} report={report} />
        <form className="add" onSubmit={add}>
          <input name="title" aria-label="New task" placeholder={`Add a task for ${team}`} required />
          <label>
            <input type="checkbox" name="isPrivate" /> Private
          </label>
          <button type="submit" className="primary">
            Add
          </button>
        </form>
        <div className="columns">
          {Object.entries(COLUMNS).map(([column, heading]) => {
            const entries = tasks?.entries.filter(({ attributes }) => attributes.status === column) ?? [];
            return (
              <section key={column} aria-label={heading}>
                <h2>
                  {heading} <span>{entries.length}</span>
                </h2>
                {entries.map((entry) => (
                  <Card key={entry.uuid} db={db} entry={entry} report={report} />
                ))}
              </section>
            );
          })}
        </div>
      </main>
    </>
  );
};

const Card = ({ db, entry, report }) => {
  const { task } = db.kinds;
  const { uuid, attributes } = entry;
  const { author, isPrivate, status, title, votes } = attributes;
  const draft = useDraft(db, "task", entry);
  // Every keystroke is saved. If somebody else has changed the same field, the list of rejections asks the user.
  const field = (name) => ({
    value: draft.values[name],
    "aria-invalid": draft.rejected.some(({ writes }) => writes.some(({ changes }) => name in changes)),
    onChange: (event) => {
      draft.set({ [name]: event.target.value });
      report(draft.save());
    },
  });
  const modify = (changes) => report(task.modify(uuid, changes));
  return (
    <article aria-label={title}>
      <input className="title" aria-label="Title" {...field("title")} />
      <textarea aria-label="Notes" placeholder="Add notes" rows={1} {...field("notes")} />
      <p>{isPrivate ? "Only you can see this task" : `Added by ${author}`}</p>
      <footer>
        <button type="button" title="Vote" onClick={() => modify({ votes: { increment: 1 } })}>
          ▲ {votes}
        </button>
        <select aria-label="Status" value={status} onChange={(event) => modify({ status: event.target.value })}>
          {Object.entries(COLUMNS).map(([column, heading]) => (
            <option key={column} value={column}>
              {heading}
            </option>
          ))}
        </select>
        <button type="button" className="quiet" onClick={() => report(task.delete(uuid))}>
          Delete
        </button>
      </footer>
    </article>
  );
};
