import { useEffect, useState } from "preact/hooks";
import { useNamedEntries } from "../../daemon/use-related.js";
import { goTo } from "../../daemon/use-route.js";
import { labelOf } from "../../model/data/columns.js";
import { textOf } from "../../model/data/field.js";
import { addressOf, type HistoryRoute } from "../../model/data/route.js";
import { parseTime } from "../../model/data/time-text.js";
import { Button, LinkButton } from "../button.js";
import { useData } from "../data/data-context.js";
import { EntryLink } from "../data/entry-link.js";
import { TextField } from "../form-field.js";
import { RevertButton } from "./revert-button.js";

/**
 * Renders the form that filters the history by actor, site and time, and the button that reverts all matches.
 */
export const HistoryFilter = ({ route }: { readonly route: HistoryRoute }) => {
  const { api, nowMs, schema } = useData();
  const { isDeleted = false, entry, by, site, since } = route;
  const shown = { by: by ?? "", site: site ?? "", since: since === undefined ? "" : textOf(since, "time") };
  const [typed, setTyped] = useState(shown);
  const [problem, setProblem] = useState<string | undefined>();
  useEffect(() => setTyped(shown), [by, site, since]);
  const attributes = useNamedEntries(api, entry === undefined ? [] : [entry], "").get(entry ?? "")?.attributes ?? {};
  const submit = (event: Event): void => {
    event.preventDefault();
    const text = typed.since.trim();
    const time = text === shown.since ? { value: since } : text === "" ? undefined : parseTime(text);
    setProblem(time && "problem" in time ? time.problem : undefined);
    if (time && "problem" in time) return;
    goTo({
      view: "history",
      isDeleted,
      entry,
      by: typed.by.trim() || undefined,
      site: typed.site.trim() || undefined,
      since: time?.value,
    });
  };
  const isFiltered = (by ?? site ?? since ?? entry) !== undefined;
  return (
    <div class="history-filter">
      <form aria-label="Filter the history" onSubmit={submit}>
        <TextField
          label="Made by"
          placeholder="e.g. token price-job"
          value={typed.by}
          onValue={(text) => setTyped({ ...typed, by: text })}
        />
        <TextField
          label="Site"
          placeholder="e.g. shop-7"
          value={typed.site}
          onValue={(text) => setTyped({ ...typed, site: text })}
        />
        <TextField
          label="Since"
          placeholder={`e.g. ${textOf(new Date(nowMs).toISOString(), "time").slice(0, 10)} 09:00`}
          value={typed.since}
          onValue={(text) => setTyped({ ...typed, since: text })}
        />
        <Button type="submit">Filter</Button>
        {isFiltered && (
          <LinkButton variant="quiet" href={addressOf({ view: "history", isDeleted })}>
            Clear
          </LinkButton>
        )}
      </form>
      {isFiltered && entry === undefined && !isDeleted && (
        <RevertButton label="Revert all matches…" name="all matching transactions" filter={{ by, site, since }} />
      )}
      <p role="alert" class="problem">
        {problem}
      </p>
      {entry !== undefined && (
        <p class="soft">
          Only the changes to <EntryLink uuid={entry}>{labelOf({ uuid: entry, attributes }, schema)}</EntryLink> are
          listed.
        </p>
      )}
    </div>
  );
};
