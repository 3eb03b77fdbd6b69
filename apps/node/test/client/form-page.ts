import { fileURLToPath } from "node:url";
import { build } from "esbuild";

/** A React list, and a form that saves every keystroke. `type` inserts text at the caret, as a keyboard does. */
const SOURCE = `
  import { useClient, useDraft, useLiveQuery } from "concordat/client/react";
  import { StrictMode } from "react";
  import { renderToString } from "react-dom/server";
  import { createRoot } from "react-dom/client";

  const Fields = ({ db, entry }) => {
    const draft = useDraft(db, "task", entry);
    const change = ({ target }) => {
      draft.set({ [target.id]: target.value });
      draft.save();
    };
    return (
      <>
        <input id="title" value={draft.values.title} onChange={change} />
        <input id="status" value={draft.values.status} onChange={change} />
        <output>{draft.conflicts.length + draft.rejected.length}</output>
      </>
    );
  };

  const Form = ({ db }) => {
    const entry = useLiveQuery(() => db.kinds.task.live(), [db])?.entries[0];
    return entry && <Fields db={db} entry={entry} />;
  };

  const root = createRoot(document.body.appendChild(document.createElement("div")));

  export const show = (url) => root.render(<StrictMode><Form key={url} db={clients[url]} /></StrictMode>);

  /** The distinct outputs of the list, in order, and the clients that it has received. */
  const outputs = [];
  const opened = new Set();

  const List = ({ options, search }) => {
    const db = useClient(options ? { ...options } : undefined);
    const result = useLiveQuery(db && (() => db.kinds.task.live({ search })), [db, search], { keepPrevious: true });
    const output = String(result?.entries.length ?? "loading");
    if (db) opened.add(db);
    if (outputs.at(-1) !== output) outputs.push(output);
    return output;
  };

  export const list = (options, search) => root.render(<StrictMode><List options={options} search={search} /></StrictMode>);

  export const prerender = (options) => renderToString(<List options={options} />);

  export const listed = async () => ({
    outputs,
    clients: await Promise.all([...opened].map((db) => db.sync().then(() => "open", ({ code }) => code))),
  });

  export const read = () => [...document.querySelectorAll("input, output")].map(({ value }) => value);

  export const type = async (name, position, text) => {
    const input = document.getElementById(name);
    const { port1, port2 } = new MessageChannel();
    input.setSelectionRange(position, position);
    for (const letter of text) {
      input.setRangeText(letter, input.selectionStart, input.selectionEnd, "end");
      input.dispatchEvent(new Event("input", { bubbles: true }));
      // Each keystroke is a separate task. A background tab would throttle a timer.
      await new Promise((next) => { port1.onmessage = next; port2.postMessage(0); });
    }
  };`;

/** Bundles the form with the task board's copy of React. */
export const bundleForm = async (): Promise<string | undefined> => {
  const resolveDir = fileURLToPath(new URL("../../../../examples/task-board", import.meta.url));
  const stdin = { contents: SOURCE, loader: "jsx", resolveDir } as const;
  const { outputFiles } = await build({ stdin, bundle: true, format: "esm", jsx: "automatic", write: false });
  return outputFiles[0]?.text;
};
