import { formatAge, formatTime, zoneAt } from "../../model/quantity.js";
import { shortName } from "../../model/server-names.js";
import { useData } from "./data-context.js";

/** Shows when a value was written, and on which node. */
export const WrittenBy = ({ at, server }: { readonly at: string; readonly server: string }) => {
  const { names, nowMs } = useData();
  return (
    <span class="under">
      <time dateTime={at} title={`${formatTime(at)} ${zoneAt(at)}`}>
        {formatAge(at, nowMs)}
      </time>{" "}
      on <abbr title={server}>{names.get(server)?.replace("repl://", "") ?? shortName(server)}</abbr>
    </span>
  );
};
