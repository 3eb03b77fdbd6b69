import { X } from "lucide-preact";
import { useReferredMatches, useTargets } from "../../daemon/use-related.js";
import { labelOf } from "../../model/data/columns.js";
import { conditionsOf, conditionWords, joined } from "../../model/data/conditions.js";
import { addressOf, type TableRoute } from "../../model/data/route.js";
import { useData } from "./data-context.js";

const UUIDS = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;

/** Renders the active filter conditions as chips that the user can remove individually. */
export const ConditionChips = ({ route }: { readonly route: TableRoute }) => {
  const { api, schema } = useData();
  const { kind, search, filter, sort } = route;
  const conditions = conditionsOf(filter);
  const targets = useTargets(api, filter?.match(UUIDS) ?? [], "");
  const nameOf = (uuid: string): string | undefined => {
    const target = targets.get(uuid);
    return target && labelOf(target, schema);
  };
  if (conditions.length === 0) return null;
  return (
    <ul class="chips" aria-label="Active filters">
      {conditions.map((condition) => {
        const words = conditionWords(condition, nameOf);
        const others = conditions.filter((one) => one !== condition).map(({ text }) => text);
        return (
          <li key={condition.text} title={condition.text}>
            <bdi>{words}</bdi>
            <a
              href={addressOf({ view: "table", kind, search, sort, filter: joined(...others) })}
              aria-label={`Remove filter: ${words}`}
            >
              <X />
            </a>
          </li>
        );
      })}
    </ul>
  );
};

export interface ReferredMatchesProps {
  readonly route: TableRoute;
  /** The names of the reference attributes. */
  readonly references: readonly string[];
}

/**
 * Suggests filters when the search text matches a referenced entry. The table displays the names of referenced entries,
 * but a search does not find those names, because the rows store only UUIDs.
 */
export const ReferredMatches = ({ route, references }: ReferredMatchesProps) => {
  const { api, schema } = useData();
  const { kind, search, filter, sort } = route;
  const matches = useReferredMatches(api, kind, references, search);
  if (matches.length === 0) return null;
  return (
    <p class="matches">
      Show entries where{" "}
      {matches.map(({ condition, attribute, entry }) => (
        <a key={condition} href={addressOf({ view: "table", kind, sort, filter: joined(filter, condition) })}>
          <bdi>
            {attribute} is {labelOf(entry, schema)}
          </bdi>
        </a>
      ))}
    </p>
  );
};
