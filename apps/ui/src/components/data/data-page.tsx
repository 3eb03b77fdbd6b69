import type { SchemaJson } from "@concordat/http-api/json";
import { useEffect, useState } from "preact/hooks";
import type { ChangeFeed } from "../../daemon/change-feed.js";
import type { DataApi } from "../../daemon/data-api.js";
import type { Acts } from "../../daemon/use-acts.js";
import type { Decisions } from "../../daemon/use-decisions.js";
import { useKinds } from "../../daemon/use-kinds.js";
import { goTo } from "../../daemon/use-route.js";
import { useSchema } from "../../daemon/use-schema.js";
import { EntryWriter } from "../../daemon/write-entries.js";
import { areasOf } from "../../model/data/areas.js";
import { addressOf, type Route } from "../../model/data/route.js";
import { serverNames } from "../../model/server-names.js";
import { HistoryPage } from "../history/history-page.js";
import { ImportPage } from "../import/import-page.js";
import { useDroppedFile } from "../import/use-dropped-file.js";
import { useShell } from "../shell-context.js";
import { DataContext, useData } from "./data-context.js";
import { DecisionPage } from "./decision-page.js";
import { EntryPage } from "./entry-page.js";
import { KindList } from "./kind-list.js";
import { NewEntry } from "./new-entry.js";
import { TablePage } from "./table-page.js";
import { UndoBar } from "./undo-bar.js";

export interface DataPageProps {
  readonly api: DataApi;
  readonly feed: ChangeFeed;
  readonly acts: Acts;
  readonly decisions: Decisions;
  readonly route: Route;
}

/** Renders the Data, Conflicts and History sections. */
export const DataPage = (props: DataPageProps) => {
  const schema = useSchema(props.api, useShell().overview.rules);
  return schema && <Sections {...props} schema={schema} />;
};

const Sections = ({ api, feed, acts, decisions, route, schema }: DataPageProps & { readonly schema: SchemaJson }) => {
  const { overview, can, suffix, nowMs } = useShell();
  const { status } = overview;
  const command = { suffix, isProgram: !can.isDaemon };
  const data: DataContext = {
    api,
    feed,
    schema,
    names: serverNames(status, overview.members?.members),
    canWrite: can.writeEntries,
    areas: areasOf(overview),
    isHistoryOn: status.history?.enabled === true,
    writer: new EntryWriter(api, schema, command, status.history?.excludedKinds),
    acts,
    decisions,
    command,
    nowMs,
  };
  const [dropped, setDropped] = useState<File | undefined>();
  const importFile = (file: File): void => {
    setDropped(file);
    if (route.view === "table") goTo({ view: "import", kind: route.kind });
  };
  useDroppedFile(can.writeEntries && (route.view === "table" || route.view === "import") ? importFile : undefined);
  useEffect(() => {
    if (route.view !== "import") setDropped(undefined);
  }, [route.view]);
  return (
    <DataContext.Provider value={data}>
      {route.view === "conflicts" ? (
        <DecisionPage />
      ) : route.view === "history" ? (
        <HistoryPage route={route} />
      ) : route.view === "import" ? (
        <ImportPage kind={route.kind} dropped={dropped} />
      ) : (
        <Browser route={route} total={status.totals.liveEntries} />
      )}
      <UndoBar />
    </DataContext.Provider>
  );
};

interface BrowserProps {
  readonly route: Extract<Route, { readonly view: "table" | "entry" | "new" }>;
  readonly total: number;
}

const Browser = ({ route, total }: BrowserProps) => {
  const { api, feed } = useData();
  const kinds = useKinds(api, feed);
  const kindCount = (kind: string): number | undefined =>
    kinds?.isWhole ? kinds.kinds.find((one) => one.kind === kind)?.entries : undefined;
  return (
    <main class="data">
      <KindList kinds={kinds} total={total} route={route.view === "table" ? route : undefined} />
      {route.view === "table" && (
        <TablePage key={route.kind} route={route} total={route.kind === undefined ? total : kindCount(route.kind)} />
      )}
      {route.view === "entry" && <EntryPage uuid={route.uuid} />}
      {route.view === "new" && <NewEntry key={addressOf(route)} {...route} />}
    </main>
  );
};
