import { ChevronRight, ChevronsLeft } from "lucide-preact";
import type { Reading } from "../../daemon/use-reading.js";
import { addressOf, type HistoryRoute } from "../../model/data/route.js";
import { LinkButton } from "../button.js";

export interface HistoryPagesProps {
  readonly route: HistoryRoute;
  readonly next: string | undefined;
}

/** Renders the links to the newest page and to the next older page. */
export const HistoryPages = ({ route, next }: HistoryPagesProps) =>
  (route.cursor ?? next) === undefined ? null : (
    <div class="page-links">
      {route.cursor !== undefined && (
        <LinkButton isSmall icon={ChevronsLeft} href={addressOf({ view: "history", ...route, cursor: undefined })}>
          Newest
        </LinkButton>
      )}
      {next !== undefined && (
        <LinkButton isSmall href={addressOf({ view: "history", ...route, cursor: next })}>
          Older
          <ChevronRight />
        </LinkButton>
      )}
    </div>
  );

/** Renders a placeholder for a list that has not been loaded. */
export const NotLoaded = ({ problem }: Reading<unknown>) =>
  problem === undefined ? (
    <p class="hint">Loading…</p>
  ) : (
    <p role="alert" class="problem">
      {problem}
    </p>
  );
