import { hrefOf, SETTINGS_TABS, type SettingsTab } from "../../model/app-route.js";
import { PageHeader } from "../page-header.js";
import { Tabs } from "../tabs.js";
import { BackupPanel } from "./backup-panel.js";
import { SchemaPanel } from "./schema-panel.js";
import { TokenPanel } from "./token-panel.js";

const LABELS: Readonly<Record<SettingsTab, string>> = { schema: "Schema", backups: "Backups", tokens: "API tokens" };

export const SettingsPage = ({ tab }: { readonly tab: SettingsTab }) => (
  <>
    <div class="stack">
      <PageHeader title="Settings" />
      <Tabs
        label="Settings"
        tabs={SETTINGS_TABS.map((one) => ({
          label: LABELS[one],
          href: hrefOf({ view: "settings", tab: one }),
          isCurrent: one === tab,
        }))}
      />
    </div>
    {tab === "schema" && <SchemaPanel />}
    {tab === "backups" && <BackupPanel />}
    {tab === "tokens" && <TokenPanel />}
  </>
);
