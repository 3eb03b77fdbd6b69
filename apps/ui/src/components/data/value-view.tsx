import type { AttributeRulesJson, Json } from "@concordat/http-api/json";
import { shortUuid } from "@concordat/http-api/names";
import type { Targets } from "../../daemon/use-related.js";
import { labelOf, shortened } from "../../model/data/columns.js";
import { withDecimals } from "../../model/data/decimals.js";
import { addressOf } from "../../model/data/route.js";
import { isFile, isObject, isTagged, shownValue, UUID } from "../../model/data/value.js";
import { formatCount } from "../../model/quantity.js";
import { useData } from "./data-context.js";
import { FileLink } from "./file-link.js";

export interface ValueViewProps {
  readonly value: Json;
  readonly rules: AttributeRulesJson | undefined;
  /** The referenced entries that have been loaded so far, by UUID. */
  readonly targets: Targets;
  /** The `tabIndex` for any links in the value. */
  readonly tabIndex?: number | undefined;
}

const CELL_CHARACTERS = 200;
const CELL_REFERENCES = 10;
const WHOLE_REFERENCES = 1_000;

export interface ValueCellProps extends ValueViewProps {
  /** The number of decimal places to show, so that the numbers in a column line up. */
  readonly decimals?: number | undefined;
}

/** Renders a value on a single line for a table cell. */
export const ValueCell = ({ value, rules, targets, tabIndex, decimals }: ValueCellProps) => {
  if (rules?.reference === true)
    return <References value={value} targets={targets} limit={CELL_REFERENCES} tabIndex={tabIndex} />;
  const { type, text } = shownValue(value, rules);
  if (type === "time") return <Time at={value as string} text={text} />;
  if (type === "number") return <bdi>{withDecimals(text, decimals)}</bdi>;
  return <bdi>{shortened(text.replace(/\s+/g, " "), CELL_CHARACTERS)}</bdi>;
};

/** Renders a value in full, for the entry page. */
export const WholeValue = ({ value, rules, targets }: ValueViewProps) => {
  if (rules?.reference === true || linkedUuids(value).some((uuid) => targets.get(uuid)))
    return <References value={value} targets={targets} limit={WHOLE_REFERENCES} />;
  const { type, text } = shownValue(value, rules);
  if (type === "time") return <Time at={value as string} text={text} />;
  if (Array.isArray(value) && value.length === 0) return <span class="hint">(empty list)</span>;
  if (Array.isArray(value)) {
    return (
      <ul class="elements">
        {(value as readonly Json[]).map((element) => (
          <li key={JSON.stringify(element)}>
            <WholeValue value={element} rules={undefined} targets={targets} />
          </li>
        ))}
      </ul>
    );
  }
  if (isFile(value)) return <FileLink file={value} />;
  if (isObject(value) && !isTagged(value)) {
    return (
      <dl class="members">
        {Object.entries(value).map(([name, member]) => (
          <div key={name}>
            <dt>
              <bdi>{name}</bdi>
            </dt>
            <dd>
              <WholeValue value={member} rules={undefined} targets={targets} />
            </dd>
          </div>
        ))}
      </dl>
    );
  }
  return <bdi class={"whole"}>{text === "" ? <span class="hint">(empty string)</span> : text}</bdi>;
};

/** Returns the UUIDs in a single value or a list. */
export const linkedUuids = (value: Json): readonly string[] =>
  (Array.isArray(value) ? (value as readonly Json[]) : [value]).filter(
    (one): one is string => typeof one === "string" && UUID.test(one),
  );

/** Returns the UUIDs that a table cell displays for a value. */
export const linkedInCell = (value: Json | undefined): readonly string[] =>
  value === undefined ? [] : linkedUuids(value).slice(0, CELL_REFERENCES);

interface ReferencesProps extends Omit<ValueViewProps, "rules"> {
  readonly limit: number;
}

const References = ({ value, targets, limit, tabIndex }: ReferencesProps) => {
  const all = Array.isArray(value) ? (value as readonly Json[]) : [value];
  return (
    <span class="references">
      {all.slice(0, limit).map((one) => (
        <Reference key={String(one)} uuid={String(one)} targets={targets} tabIndex={tabIndex} />
      ))}
      {all.length > limit && <span class="hint">and {formatCount(all.length - limit)} more</span>}
    </span>
  );
};

const Reference = ({
  uuid,
  targets,
  tabIndex,
}: Pick<ValueViewProps, "targets" | "tabIndex"> & { readonly uuid: string }) => {
  const { schema } = useData();
  if (!UUID.test(uuid)) return <bdi>{uuid}</bdi>;
  const target = targets.get(uuid);
  return (
    <a href={addressOf({ view: "entry", uuid })} title={uuid} tabIndex={tabIndex}>
      <bdi>{target === undefined ? shortUuid(uuid) : labelOf(target, schema)}</bdi>
    </a>
  );
};

const Time = ({ at, text }: { readonly at: string; readonly text: string }) => (
  <time dateTime={at} title={at}>
    {text}
  </time>
);
