import type { EntryJson, SchemaJson } from "@concordat/http-api/json";
import { createContext } from "preact";
import { useContext, useMemo } from "preact/hooks";
import type { ChangeFeed } from "../../daemon/change-feed.js";
import type { DataApi } from "../../daemon/data-api.js";
import type { Acts } from "../../daemon/use-acts.js";
import type { Decisions } from "../../daemon/use-decisions.js";
import type { CommandForm, EntryWriter } from "../../daemon/write-entries.js";
import { type Areas, areaIn, fixedAreaLock, mayWrite, parentAttribute } from "../../model/data/areas.js";
import { kindIn, schemaFor } from "../../model/data/columns.js";
import type { ServerNames } from "../../model/server-names.js";

/** The services and state that all components of the data browser share. */
export interface DataContext {
  readonly api: DataApi;
  readonly feed: ChangeFeed;
  readonly schema: SchemaJson;
  readonly names: ServerNames;
  /** Whether the node accepts any writes. On a site, `areas` further restricts which entries can be written. */
  readonly canWrite: boolean;
  /** The cluster's areas, or `undefined` if it has no sites. */
  readonly areas: Areas | undefined;
  readonly isHistoryOn: boolean;
  readonly writer: EntryWriter;
  readonly acts: Acts;
  readonly decisions: Decisions;
  readonly command: CommandForm;
  /** The current time according to the node's clock. */
  readonly nowMs: number;
}

export const DataContext = createContext<DataContext | undefined>(undefined);

/** Returns the schema for entries of `kind`, or the combined schema of all kinds if `kind` is undefined. */
export const useSchemaFor = (kind: string | undefined): SchemaJson => {
  const { schema } = useData();
  return useMemo(() => schemaFor(schema, kind), [schema, kind]);
};

/** Returns the reason why the user cannot edit one attribute of an entry, or `undefined` if it is editable. */
export const lockOf = (
  { canWrite, areas, schema }: DataContext,
  { attributes }: Pick<EntryJson, "attributes">,
  name: string,
): string | undefined => {
  if (areas && !mayWrite(areas, attributes))
    return `This site has read-only access to the area “${areaIn(areas, attributes)}”.`;
  if (!canWrite) return "This web UI is read-only.";
  const own = schemaFor(schema, kindIn(attributes));
  const parent = name === areas?.attribute ? parentAttribute(own) : undefined;
  return parent ? `The entry is always in the area of its ${parent}.` : fixedAreaLock(own, attributes, name);
};

export const useData = (): DataContext => useContext(DataContext) as DataContext;
