import type { EntryJson } from "@concordat/http-api/json";
import { useReferrers } from "../../daemon/use-related.js";
import { KIND, labelOf } from "../../model/data/columns.js";
import { addressOf } from "../../model/data/route.js";
import { ownValue } from "../../model/data/value.js";
import { Panel } from "../panel.js";
import { useData } from "./data-context.js";
import { EntryLink } from "./entry-link.js";

/** Lists the entries that refer to the given entry. */
export const ReferrerList = ({ uuid }: { readonly uuid: string }) => {
  const { api, feed, schema } = useData();
  const referrers = useReferrers(api, feed, schema, uuid);
  if (referrers === undefined || referrers.length === 0) return null;
  return (
    <Panel title="Referenced by">
      <dl class="attributes">
        {referrers.map(({ attribute, kind, filter, entries, hasMore }) => (
          <div key={`${kind} ${attribute}`}>
            <dt>
              <bdi>{attribute}</bdi>
              {ofKind(kind ?? kindOf(entries))}
            </dt>
            <dd class="references">
              {entries.map((entry) => (
                <EntryLink key={entry.uuid} uuid={entry.uuid}>
                  {labelOf(entry, schema)}
                </EntryLink>
              ))}
              {hasMore && <a href={addressOf({ view: "table", kind, filter })}>Show all</a>}
            </dd>
          </div>
        ))}
      </dl>
    </Panel>
  );
};

const ofKind = (kind: string | undefined): string => (kind === undefined ? "" : ` of ${kind}`);

/** Returns the kind of the entries, or `undefined` if they do not all have the same kind. */
const kindOf = (entries: readonly EntryJson[]): string | undefined => {
  const [kind, ...others] = new Set(entries.map(({ attributes }) => ownValue(attributes, KIND)));
  return typeof kind === "string" && others.length === 0 ? kind : undefined;
};
