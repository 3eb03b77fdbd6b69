import type { Overview } from "@concordat/cli";
import type { SchemaJson } from "@concordat/http-api/json";
import { useMemo } from "preact/hooks";
import type { ChangeFeed } from "../../daemon/change-feed.js";
import type { Daemon } from "../../daemon/daemon.js";
import type { DataApi } from "../../daemon/data-api.js";
import type { Acts } from "../../daemon/use-acts.js";
import type { Decisions } from "../../daemon/use-decisions.js";
import { useKinds } from "../../daemon/use-kinds.js";
import { useSchema } from "../../daemon/use-schema.js";
import { EntryWriter } from "../../daemon/write-entries.js";
import { addressOf, type Route } from "../../model/data/route.js";
import { serverNames } from "../../model/server-names.js";
import { DataContext } from "./data-context.js";
import { DecisionPage } from "./decision-page.js";
import { EntryPage } from "./entry-page.js";
import { KindList } from "./kind-list.js";
import { NewEntry } from "./new-entry.js";
import { TablePage } from "./table-page.js";
import { UndoBar } from "./undo-bar.js";

export interface DataPageProps {
  readonly daemon: Daemon;
  readonly api: DataApi;
  readonly feed: ChangeFeed;
  readonly acts: Acts;
  readonly decisions: Decisions;
  readonly onTitle: DataContext["onTitle"];
  readonly overview: Overview;
  readonly route: Route;
}

export const DataPage = (props: DataPageProps) => {
  const schema = useSchema(props.api, props.feed);
  return schema && <Browser {...props} schema={schema} />;
};

interface BrowserProps extends DataPageProps {
  readonly schema: SchemaJson;
}

const Browser = (props: BrowserProps) => {
  const { daemon, api, feed, acts, decisions, onTitle, overview, route, schema } = props;
  const { status, commandSuffix: suffix, replicaName, isReadOnly = false, at } = overview;
  const isProgram = replicaName !== undefined;
  const writer = useMemo(() => new EntryWriter(api, schema, { suffix, isProgram }), [api, schema, suffix, isProgram]);
  const kinds = useKinds(api, feed);
  const total = status.totals.liveEntries;
  const data: DataContext = {
    api,
    feed,
    daemon,
    schema,
    names: serverNames(status),
    canWrite: !isReadOnly && !status.readOnly,
    writer,
    acts,
    decisions,
    onTitle,
    command: { suffix, isProgram },
    nowMs: Date.parse(at),
  };
  const kindCount = (kind: string): number | undefined =>
    kinds?.isWhole ? kinds.kinds.find((one) => one.kind === kind)?.entries : undefined;
  return (
    <DataContext.Provider value={data}>
      <main class="data">
        <KindList kinds={kinds} total={total} route={route.view === "table" ? route : undefined} />
        <div class="data-content">
          {route.view === "table" && (
            <TablePage
              key={route.kind}
              route={route}
              total={route.kind === undefined ? total : kindCount(route.kind)}
            />
          )}
          {route.view === "conflicts" && <DecisionPage />}
          {route.view === "entry" && <EntryPage uuid={route.uuid} />}
          {route.view === "new" && <NewEntry key={addressOf(route)} {...route} />}
        </div>
      </main>
      <UndoBar />
    </DataContext.Provider>
  );
};
