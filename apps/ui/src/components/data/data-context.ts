import type { SchemaJson } from "@concordat/http-api/json";
import { createContext } from "preact";
import { useContext, useMemo } from "preact/hooks";
import type { ChangeFeed } from "../../daemon/change-feed.js";
import type { Daemon } from "../../daemon/daemon.js";
import type { DataApi } from "../../daemon/data-api.js";
import type { Acts } from "../../daemon/use-acts.js";
import type { Decisions } from "../../daemon/use-decisions.js";
import type { CommandForm, EntryWriter } from "../../daemon/write-entries.js";
import { schemaFor } from "../../model/data/columns.js";
import type { ServerNames } from "../../model/server-names.js";

/** The services and state that all components of the data browser share. */
export interface DataContext {
  readonly api: DataApi;
  readonly feed: ChangeFeed;
  /** The client used to resolve conflicts. */
  readonly daemon: Daemon;
  readonly schema: SchemaJson;
  readonly names: ServerNames;
  readonly canWrite: boolean;
  readonly writer: EntryWriter;
  readonly acts: Acts;
  readonly decisions: Decisions;
  readonly command: CommandForm;
  /** Sets the title of the browser tab. */
  readonly onTitle: (title: string | undefined) => void;
  /** The current time according to the node's clock. */
  readonly nowMs: number;
}

export const DataContext = createContext<DataContext | undefined>(undefined);

/** Returns the schema for entries of `kind`, or the combined schema of all kinds if `kind` is undefined. */
export const useSchemaFor = (kind: string | undefined): SchemaJson => {
  const { schema } = useData();
  return useMemo(() => schemaFor(schema, kind), [schema, kind]);
};

export const useData = (): DataContext => useContext(DataContext) as DataContext;
