import { spawnSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { metricsOf } from "../../src/reference/metrics-page.js";
import { fetchOnce } from "../testing/http.js";
import { installedProgram } from "../testing/installed-program.js";
import { TestNode } from "../testing/node.js";
import { type MetricSample, parsePrometheusText } from "../testing/prometheus-text.js";

const promtool = installedProgram("promtool", "prometheus", "alerts and the dashboard");
const RULES = fileURLToPath(new URL("../../../../packaging/prometheus/concordat.rules.yml", import.meta.url));
const DASHBOARD = new URL("../../../../packaging/prometheus/grafana-dashboard.json", import.meta.url);
const PAGE = new URL("../../../../docs/guides/monitoring.md", import.meta.url);

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "concordat-alerts-"));
});
afterAll(() => rm(folder, { recursive: true }));

/** Runs promtool on a file and expects it to succeed. Objects are written as JSON, which is valid YAML. */
const accepts = async (words: readonly string[], content: unknown): Promise<void> => {
  const file = join(folder, "given.yml");
  await writeFile(file, typeof content === "string" ? content : JSON.stringify(content));
  const { status, stdout, stderr } = spawnSync(promtool ?? "", [...words, file], { encoding: "utf8" });
  expect(status, stdout + stderr).toBe(0);
};

const labelled = (name: string, labels: Readonly<Record<string, string>>): string =>
  `${name}{${Object.entries(labels)
    .map(([label, value]) => `${label}=${JSON.stringify(value)}`)
    .join()}}`;

/** A time series with one value per minute, in promtool's notation. */
interface Series {
  readonly series: string;
  readonly values: string;
}

describe.runIf(promtool !== undefined)("Prometheus alerts", () => {
  const target = { job: "concordat", instance: "node-a.example:8443" };
  let healthy: readonly MetricSample[] = [];

  const seriesOf = (samples: readonly MetricSample[]): Series[] =>
    samples.map(({ name, labels, value }) => ({
      series: labelled(name, { ...labels, ...target }),
      values: `${value}x60`,
    }));
  /** Expects exactly these alerts to fire after a node has reported the samples for an hour. */
  const fires = (samples: readonly MetricSample[], ...alerts: string[]): Promise<void> =>
    firesOf(seriesOf(samples), ...alerts);
  /** Expects exactly these alerts to fire after an hour of the given series. */
  const firesOf = async (series: readonly Series[], ...alerts: string[]): Promise<void> => {
    const firing = 'group by (alertname) (ALERTS{alertstate="firing"})';
    const expected = alerts.map((alertname) => ({ labels: labelled("", { alertname }), value: 1 }));
    const promql_expr_test = [{ expr: firing, eval_time: "1h", exp_samples: expected }];
    const tests = [{ interval: "1m", input_series: series, promql_expr_test }];
    await accepts(["test", "rules"], { rule_files: [RULES], evaluation_interval: "1m", tests });
  };
  const sample = (name: string, value: number, labels = {}): MetricSample => ({ name, labels, value });
  const up = sample("up", 1);

  beforeAll(async () => {
    const node = await TestNode.create();
    await node.start();
    const { body } = await fetchOnce({ socketPath: node.socketPath, path: "/metrics" });
    await node.destroy();
    healthy = [...parsePrometheusText(body).values()]
      .flatMap(({ samples }) => samples)
      .filter(({ name }) => /^(concordat_|process_start)/.test(name));
    expect(healthy.length).toBeGreaterThan(20);
  });

  it("fires no alert for a healthy node or for an informational condition", async () => {
    const notice = { code: "clock-drift", severity: "note", partner: "repl://b:1" };
    await fires([up, ...healthy, sample("concordat_condition", 1, notice)]);
  });

  it("fires ConcordatRetentionStopped for a retention rule that is not active", async () => {
    const labels = { code: "retention-waiting", severity: "degraded", partner: "" };
    await fires([up, ...healthy, sample("concordat_condition", 1, labels)], "ConcordatRetentionStopped");
  });

  it("fires ConcordatClientWritesRejected for a recent rejection, even for the first one", async () => {
    const series = labelled("concordat_sync_rejections_total", { ...target, code: "not_allowed" });
    const node = seriesOf([up, ...healthy]);
    for (const values of ["_x55 1x5", "1x55 2x5"])
      await firesOf([...node, { series, values }], "ConcordatClientWritesRejected");
    await firesOf([...node, { series, values: "_x20 1x40" }]);
  });

  it("fires ConcordatDown if a node is down or no node is being scraped", async () => {
    await fires([sample("up", 0)], "ConcordatDown");
    await fires([sample("node_load1", 1)], "ConcordatDown");
  });

  it("fires an alert for a condition that needs an operator's attention, and for a node that is not ready", async () => {
    const condition = sample("concordat_condition", 1, { code: "config-invalid", severity: "degraded", partner: "" });
    await fires([up, ...healthy, condition], "ConcordatNeedsAttention");
    const unready = healthy.map((one) => (one.name === "concordat_ready" ? { ...one, value: 0 } : one));
    await fires([up, ...unready], "ConcordatNotReady");
  });

  it("fires one alert for an unresponsive site, unless another full node is still in contact with the site", async () => {
    const overdue = (instance: string, value: number): Series => ({
      series: labelled("concordat_site_overdue", { ...target, instance, domain: "chain", site: "shop-7" }),
      values: `${value}x60`,
    });
    const condition = sample("concordat_condition", 1, {
      code: "site-silent",
      severity: "degraded",
      partner: "shop-7",
    });
    const node = [...seriesOf([up, ...healthy, condition]), overdue(target.instance, 1)];
    await firesOf([...node, overdue("node-b.example:8443", 1)], "ConcordatSiteSilent");
    await firesOf([...node, overdue("node-b.example:8443", 0)]);
  });

  it("fires one alert for a site that reports a problem, and another for a site that is low on disk space", async () => {
    const site = { domain: "chain", site: "shop-7" };
    const problems = (code: string, count: number) => sample("concordat_site_problems", count, { ...site, code });
    const free = (bytes: number) => sample("concordat_site_disk_free_bytes", bytes, site);
    const condition = sample("concordat_condition", 1, {
      code: "site-trouble",
      severity: "degraded",
      partner: "shop-7",
    });
    await fires([up, ...healthy, problems("", 0), free(1e10)]);
    await fires([up, ...healthy, condition, problems("clock-skew", 2)], "ConcordatSiteNeedsAttention");
    await fires([up, ...healthy, free(1e8)], "ConcordatSiteDiskLow");
  });

  it("fires ConcordatSiteSendsTooMuch for the sum of what a site sends to all full nodes", async () => {
    const sentTo = (instance: string): Series => ({
      series: labelled("concordat_site_received_bytes_total", { ...target, instance, domain: "chain", site: "shop-7" }),
      values: "0+12000000x60",
    });
    const node = seriesOf([up, ...healthy]);
    await firesOf([...node, sentTo("a")]);
    await firesOf([...node, sentTo("a"), sentTo("b")], "ConcordatSiteSendsTooMuch");
  });

  it("fires ConcordatBackupMissing only if no node in the domain makes backups", async () => {
    const former = { values: "0 0 _x58", every: "600 600 _x58" };
    const backups = (instance: string, at: string, every: string, domain = "shop"): Series[] => [
      { series: labelled("concordat_last_backup_timestamp_seconds", { ...target, instance, domain }), values: at },
      { series: labelled("concordat_backup_interval_seconds", { ...target, instance, domain }), values: every },
    ];
    const gone = backups("gone.example:8443", former.values, former.every);
    await firesOf([...seriesOf([up, ...healthy]), ...gone], "ConcordatBackupMissing");
    const another = backups("other.example:8443", "0+60x60", "600x60");
    await firesOf([...seriesOf([up, ...healthy]), ...gone, ...another]);
    const staging = backups("staging.example:8443", "0+60x60", "600x60", "staging");
    await firesOf([...seriesOf([up, ...healthy]), ...gone, ...staging], "ConcordatBackupMissing");
  });
});

describe.runIf(promtool !== undefined)("Prometheus and Grafana configuration", () => {
  it("the dashboard uses valid PromQL and only metrics that exist", async () => {
    const { panels } = JSON.parse(await readFile(DASHBOARD, "utf8"));
    const expressions: string[] = panels.flatMap(({ targets }: { targets: { expr: string }[] }) =>
      targets.map(({ expr }) => expr.replaceAll("$__rate_interval", "5m").replaceAll("$node", ".*")),
    );
    expect(expressions.length).toBeGreaterThan(10);
    const rules = expressions.map((expr, index) => ({ record: `panel:${index}`, expr }));
    await accepts(["check", "rules"], { groups: [{ name: "panels", rules }] });
    const known = new Set((await metricsOf()).map(({ name }) => name));
    const asked = [...expressions, await readFile(RULES, "utf8")].join().match(/\bconcordat_\w+/g) ?? [];
    for (const name of asked) expect(known, name).toContain(name.replace(/_(bucket|count|sum)$/, ""));
  });

  it("the scrape job in the monitoring guide is valid", async () => {
    const [, job = ""] = /```yaml\n([\s\S]*?)\n```/.exec(await readFile(PAGE, "utf8")) ?? [];
    expect(job).toContain("concordat.rules.yml");
    await accepts(["check", "config", "--syntax-only"], job);
  });
});
