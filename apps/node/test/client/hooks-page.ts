import { fileURLToPath } from "node:url";
import { build } from "esbuild";

/** Components that count their renders and the starts of their queries. `show` mounts one of them. */
const SOURCE = `
  import { memoryClientStorage } from "concordat/client";
  import { useClient, useDraft, useLiveQuery } from "concordat/client/react";
  import { Component, memo, StrictMode, useEffect } from "react";
  import { flushSync } from "react-dom";
  import { createRoot } from "react-dom/client";

  const seen = (globalThis.seen = { starts: 0, renders: [], warnings: [] });
  console.warn = (message) => seen.warnings.push(message);

  const counted = (results) => ((seen.starts += 1), results);
  const Row = memo(({ row, label }) => (seen.renders.push(label), <p>{label}</p>));
  let clock = 0;

  const COMPONENTS = {
    Tasks: ({ db, limit }) => {
      const result = (seen.result = useLiveQuery(() => db.kinds.task.live({ orderBy: "title", limit }), [db, limit], {
        keepPrevious: true,
      }));
      return result?.entries.map((row) => <Row key={row.uuid} row={row} label={row.attributes.title} />);
    },
    Comments: ({ db }) => {
      const result = useLiveQuery(() => db.kinds.task.live({ include: { "comment.task": true } }), [db]);
      const comments = result?.entries.flatMap(({ included }) => included["comment.task"]);
      seen.result = result;
      return comments?.map((row) => <Row key={row.uuid} row={row} label="comment" />);
    },
    Totals: ({ db }) =>
      useLiveQuery(() => db.kinds.task.liveTotals({ by: "title" }), [db])?.map((row) => (
        <Row key={row.group.title} row={row} label={row.group.title} />
      )),
    Filtered: ({ db, since, titles }) => {
      const [from, where] = [new Date(since), { title: { in: [...titles] } }];
      const follow = () => counted(db.kinds.task.live({ where: { ...where, due: { gte: from } } }));
      return String(useLiveQuery(follow, [db, from, where, where.title.in])?.entries.length);
    },
    Restless: ({ db, keepPrevious, status }) => {
      const now = new Date((clock += 1));
      const follow = () => counted(db.kinds.task.live({ where: { status, due: { gte: now } } }));
      const tasks = useLiveQuery(follow, [db, status, now], { keepPrevious });
      const totals = useLiveQuery(() => counted(db.kinds.task.liveTotals()), [db, () => now], { keepPrevious });
      seen.renders.push(\`\${status} \${tasks?.entries.length}\`);
      return \`\${tasks?.entries.length} of \${totals?.[0].count}\`;
    },
    RestlessClient: ({ options }) => {
      useClient({ ...options, name: \`till \${(clock += 1)}\`, storage: memoryClientStorage(), autoSync: false });
      return null;
    },
    Tags: ({ db }) => {
      const entry = useLiveQuery(() => db.kinds.task.live(), [db])?.entries[0];
      return entry && <TagsForm db={db} entry={entry} />;
    },
  };

  const TagsForm = ({ db, entry }) => {
    const { set, values } = useDraft(db, "task", { ...entry });
    useEffect(() => counted(set({ title: values.tags.join() })), [values.tags, values.due]);
    return values.title;
  };

  class Boundary extends Component {
    state = {};
    static getDerivedStateFromError = (error) => ({ error });
    render = () => this.state.error?.message ?? this.props.children;
  }

  const root = createRoot(document.body.appendChild(document.createElement("main")));

  globalThis.show = (name, props, isStrict) => {
    const Shown = COMPONENTS[name];
    const element = <Boundary><Shown db={Object.values(clients)[0]} {...props} /></Boundary>;
    flushSync(() => root.render(isStrict ? <StrictMode>{element}</StrictMode> : element));
  };

  // A live query may have to read its entries from IndexedDB.
  let openTransactions = 0;
  const { transaction } = IDBDatabase.prototype;
  IDBDatabase.prototype.transaction = function (...given) {
    const opened = transaction.apply(this, given);
    openTransactions += 1;
    for (const end of ["complete", "abort"]) opened.addEventListener(end, () => (openTransactions -= 1));
    return opened;
  };

  /** Resolves once the storage is idle, and React has had many turns to render and to run its effects. */
  globalThis.settle = async () => {
    const { port1, port2 } = new MessageChannel();
    for (let turn = 0; turn < 200; turn = openTransactions > 0 ? 0 : turn + 1)
      await new Promise((next) => { port1.onmessage = next; port2.postMessage(0); });
  };`;

/** Bundles the components with the task board's copy of React. */
export const bundleHooksPage = async (): Promise<string> => {
  const resolveDir = fileURLToPath(new URL("../../../../examples/task-board", import.meta.url));
  const stdin = { contents: SOURCE, loader: "jsx", resolveDir } as const;
  const { outputFiles } = await build({ stdin, bundle: true, format: "esm", jsx: "automatic", write: false });
  return outputFiles[0]?.text ?? "";
};
