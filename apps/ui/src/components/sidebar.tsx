import { Database, Gauge, GitMerge, History, type LucideIcon, Server, Settings } from "lucide-preact";
import type { DataApi } from "../daemon/data-api.js";
import type { Decisions } from "../daemon/use-decisions.js";
import icon from "../icon.svg";
import { type AppRoute, hrefOf, type SectionName } from "../model/app-route.js";
import { formatCount } from "../model/quantity.js";
import { Badge } from "./badge.js";
import { JumpDialog } from "./data/jump-dialog.js";
import { useOwnLabel, useShell } from "./shell-context.js";

export interface SidebarProps {
  readonly api: DataApi;
  readonly current: SectionName;
  readonly decisions: Decisions;
}

interface Item {
  readonly section: SectionName;
  readonly label: string;
  readonly icon: LucideIcon;
  readonly to: AppRoute;
  readonly needsDaemon?: boolean;
}

const ITEMS: readonly Item[] = [
  { section: "overview", label: "Overview", icon: Gauge, to: { view: "overview" }, needsDaemon: true },
  { section: "nodes", label: "Nodes", icon: Server, to: { view: "nodes" }, needsDaemon: true },
  { section: "data", label: "Data", icon: Database, to: { view: "table" } },
  { section: "conflicts", label: "Conflicts", icon: GitMerge, to: { view: "conflicts" } },
  { section: "history", label: "History", icon: History, to: { view: "history" } },
  {
    section: "settings",
    label: "Settings",
    icon: Settings,
    to: { view: "settings", tab: "schema" },
    needsDaemon: true,
  },
];

/** Renders the node's name and the links to the sections. On a narrow screen, it becomes a bar above the page. */
export const Sidebar = ({ api, current, decisions }: SidebarProps) => {
  const { overview, can } = useShell();
  const { status, replicaName, isReadOnly, findings } = overview;
  const label = useOwnLabel();
  const problems = findings.filter(({ degrades }) => degrades).length;
  return (
    <header class="sidebar">
      <button type="button" class="skip" onClick={() => document.querySelector<HTMLElement>("main h1")?.focus()}>
        Skip to content
      </button>
      <div class="identity">
        <img src={icon} alt="" width={32} height={32} />
        <p>
          <span class="brand">Concordat</span>
          <span class="origin">{replicaName ?? label}</span>
        </p>
      </div>
      <JumpDialog api={api} />
      <nav aria-label="Main navigation">
        {ITEMS.filter(({ needsDaemon }) => can.isDaemon || !needsDaemon).map(({ section, label, icon: Icon, to }) => (
          <a key={section} href={hrefOf(to)} aria-current={section === current ? "page" : undefined}>
            <Icon />
            {label} {section === "overview" && problems > 0 && <Badge tone="trouble">{formatCount(problems)}</Badge>}
            {section === "conflicts" && decisions.all.length > 0 && (
              <Badge tone="warning">
                {formatCount(decisions.all.length)}
                {decisions.hasMore && "+"}
              </Badge>
            )}
          </a>
        ))}
      </nav>
      <p class="sidebar-foot">
        {status.site && <Badge>Site</Badge>}
        {(isReadOnly || !can.writeEntries) && <Badge>Read-only</Badge>}
        <span class="version">Version {status.version}</span>
      </p>
    </header>
  );
};
