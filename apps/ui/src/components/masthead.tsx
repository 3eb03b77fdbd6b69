import type { Overview } from "@concordat/cli";
import type { DataApi } from "../daemon/data-api.js";
import type { Decisions } from "../daemon/use-decisions.js";
import { addressOf, type Route } from "../model/data/route.js";
import { formatCount } from "../model/quantity.js";
import { JumpDialog } from "./data/jump-dialog.js";

export interface MastheadProps {
  readonly api: DataApi;
  readonly overview: Overview;
  readonly view: Route["view"];
  readonly decisions: Decisions;
}

/** Renders the page header with the node's name and the navigation. An embedded replica has no Node page. */
export const Masthead = ({ api, overview: { status, replicaName }, view, decisions }: MastheadProps) => (
  <header class="masthead">
    <span class="brand">Concordat</span>
    <span class="origin">{replicaName ?? status.origin ?? "standalone node"}</span>
    <JumpDialog api={api} />
    <nav aria-label="Main navigation">
      {replicaName === undefined && (
        <a href={addressOf({ view: "node" })} aria-current={view === "node" ? "page" : undefined}>
          Node
        </a>
      )}
      <a
        href={addressOf({ view: "table" })}
        aria-current={view === "node" || view === "conflicts" ? undefined : "page"}
      >
        Data
      </a>
      <a href={addressOf({ view: "conflicts" })} aria-current={view === "conflicts" ? "page" : undefined}>
        Conflicts <span class={decisions.all.length > 0 ? "waiting" : ""}>{countOf(decisions)}</span>
      </a>
    </nav>
  </header>
);

const countOf = ({ all, hasMore }: Decisions): string => `${formatCount(all.length)}${hasMore ? "+" : ""}`;
