import type { Json } from "@concordat/http-api/json";
import { ArrowRight } from "lucide-preact";
import { useNamedEntries } from "../../daemon/use-related.js";
import { labelOf, shortened } from "../../model/data/columns.js";
import { shownValue } from "../../model/data/value.js";
import type { ValueChange } from "../../model/data/value-changes.js";
import { formatCount } from "../../model/quantity.js";
import { useData } from "./data-context.js";
import { linkedInCell } from "./value-view.js";

const CHANGES_SHOWN = 8;
const VALUE_CHARACTERS = 120;

/** Returns a function that formats any of `values` on one line, and shows each reference as the name of its target. */
export const useValueTexts = (values: readonly (Json | undefined)[]): ((value: Json) => string) => {
  const { api, schema } = useData();
  const targets = useNamedEntries(api, values.flatMap(linkedInCell), "");
  return (value) => {
    const texts = (Array.isArray(value) ? (value as readonly Json[]) : [value]).map((one) => {
      const target = typeof one === "string" ? targets.get(one) : undefined;
      return target ? labelOf(target, schema) : shownValue(one).text;
    });
    return shortened(texts.join(", "), VALUE_CHARACTERS) || "(empty)";
  };
};

/** Lists attributes with their old and new values. */
export const ChangeList = ({ changes }: { readonly changes: readonly ValueChange[] }) => {
  const shown = changes.slice(0, CHANGES_SHOWN);
  const textOf = useValueTexts(shown.flatMap(({ before, after }) => [before, after]));
  return (
    <ul class="changes">
      {shown.map(({ name, before, after, isPartial }) => (
        <li key={name}>
          <bdi class="soft">{name}</bdi>{" "}
          {before !== undefined && (
            <del>
              <span class="unseen">{after === undefined || isPartial ? "removed " : "from "}</span>
              <bdi>{textOf(before)}</bdi>
            </del>
          )}
          {before !== undefined && after !== undefined && !isPartial && <ArrowRight />}{" "}
          {after !== undefined && (
            <ins>
              {isPartial ? "+ " : <span class="unseen">to </span>}
              <bdi>{textOf(after)}</bdi>
            </ins>
          )}
        </li>
      ))}
      {changes.length > shown.length && <li class="soft">and {formatCount(changes.length - shown.length)} more</li>}
    </ul>
  );
};
