import { fileURLToPath } from "node:url";
import { build } from "esbuild";

/** A React form that saves every keystroke. `type` inserts text at the caret, as a keyboard does. */
const SOURCE = `
  import { useDraft, useLiveQuery } from "concordat/client/react";
  import { StrictMode } from "react";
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
