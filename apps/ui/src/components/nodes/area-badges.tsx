import { Pencil } from "lucide-preact";
import { formatCount } from "../../model/quantity.js";
import { Badge } from "../badge.js";

export interface AreaBadgesProps {
  readonly areas: readonly string[];
  /** The areas to mark as writable. */
  readonly writes?: readonly string[];
  /** The maximum number of areas to show by name. The remaining areas are shown as a count. */
  readonly max?: number;
}

export const AreaBadges = ({ areas, writes = [], max = areas.length }: AreaBadgesProps) => (
  <span class="badges">
    {areas.slice(0, max).map((area) => (
      <Badge key={area}>
        <bdi>{area}</bdi>
        {writes.includes(area) && (
          <span title="The site may change entries in this area.">
            <Pencil />
            <span class="unseen"> (writable)</span>
          </span>
        )}{" "}
      </Badge>
    ))}
    {areas.length > max && <span class="hint">+{formatCount(areas.length - max)} more</span>}
  </span>
);
