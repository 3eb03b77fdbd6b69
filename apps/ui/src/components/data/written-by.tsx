import { siteName } from "../../model/data/areas.js";
import { shortName } from "../../model/server-names.js";
import { Age } from "../age.js";
import { useData } from "./data-context.js";

export interface WrittenByProps {
  readonly at: string;
  readonly server: string;
  /** Shows the node's name on a separate line, for use in a table cell. */
  readonly isStacked?: boolean;
}

/** Shows when a value was written, and on which node. */
export const WrittenBy = ({ at, server, isStacked }: WrittenByProps) => (
  <span class={isStacked ? "figure" : "under"}>
    <Age at={at} />{" "}
    <span class={isStacked ? "under" : undefined}>
      on <NodeName server={server} />
    </span>
  </span>
);

export const NodeName = ({ server }: { readonly server: string }) => (
  <span title={server}>{siteName(useData().names.get(server) ?? `node ${shortName(server)}`)}</span>
);
