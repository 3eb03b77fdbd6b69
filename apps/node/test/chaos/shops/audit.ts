import { join } from "node:path";
import { expect } from "vitest";
import { queryArchive } from "../../testing/duckdb.js";
import { checkBackup } from "./backups.js";
import type { Chain } from "./chain.js";
import type { ChainNode } from "./chain-node.js";
import { signIn, type Tokens } from "./issuer.js";
import { type Attributes, expectRows, KINDS } from "./ledger.js";
import type { Plan } from "./plan.js";
import { acceptWaitingWrites, RETENTION_KEEP_MS, runRetention } from "./procedures.js";
import { reviewResentSets } from "./resent-sets.js";
import type { Tablet } from "./tablet.js";

/** A node accepts a token for this long after its expiry, because the issuer's clock may differ. */
const LEEWAY_MS = 60_000;

/**
 * Compares every copy of the data with the ledger, after the last fault.
 *
 * @param earlyTokens Tokens for each tablet's user from before the first sale.
 */
export const audit = async (chain: Chain, plan: Plan, earlyTokens: ReadonlyMap<Tablet, Tokens>): Promise<void> => {
  const { openNodes } = chain;
  const tablets = openNodes.flatMap((node) => chain.tabletsAt(node));
  await awaitAgreement(chain, plan);
  for (const { receivedAreas, settings } of chain.tablets)
    expect([...receivedAreas], `the areas that ${settings.name} has received`).toEqual([settings.area]);
  await checkSqlView(chain);
  if (findArchiver(plan)) await checkArchive(chain);
  for (const node of openNodes) await reviewResentSets(chain, node);
  await Promise.all(openNodes.map((node) => checkHealth(chain, node)));
  await Promise.all(tablets.map((tablet) => checkTokens(chain, tablet, earlyTokens.get(tablet) as Tokens)));
  await Promise.all(tablets.map((tablet) => tablet.close()));
  await Promise.all(openNodes.map((node) => node.stop()));
  for (const backup of chain.backups) await checkBackup(chain, backup);
};

/** Waits until the paid sales are archived, and every node and tablet equals the ledger. Nobody may sell meanwhile. */
export const awaitAgreement = async (chain: Chain, plan: Plan): Promise<void> => {
  const { ledger, openNodes, timeline } = chain;
  const tablets = openNodes.flatMap((node) => chain.tabletsAt(node));
  const archiver = findArchiver(plan);
  if (archiver) await timeline.pass(RETENTION_KEEP_MS);
  await timeline.until("the nodes and the tablets agree with the ledger", async () => {
    for (const hub of chain.hubs) await acceptWaitingWrites(hub);
    await Promise.all(tablets.map((tablet) => tablet.settledRows()));
    if (archiver) await archiveRemainingSales(chain.node(archiver));
    for (const node of openNodes) expectRows(node.name, await node.rows(), ledger.live(node.settings.areas));
    for (const tablet of tablets)
      expectRows(
        `the tablet of ${tablet.settings.name}`,
        await tablet.settledRows(),
        ledger.live(["all", tablet.settings.area]),
      );
  });
  timeline.record("the nodes and the tablets agree with the ledger");
};

const findArchiver = ({ procedures }: Plan): string | undefined =>
  procedures.find(({ name }) => name === "retention")?.target;

/** Runs a pass now, instead of waiting up to a minute for the next scheduled pass. */
const archiveRemainingSales = async (hub: ChainNode): Promise<void> => {
  if ((await hub.rows()).some(({ attributes }) => attributes.state === "paid")) await runRetention(hub);
};

const checkSqlView = async ({ ledger, postgres }: Chain): Promise<void> => {
  const found = await postgres.query("SELECT uuid, attributes FROM hub.entries");
  const rows = found.map(({ attributes, uuid }) => ({ uuid: String(uuid), attributes: attributes as Attributes }));
  expectRows("the SQL view", rows, ledger.live());
};

const checkArchive = async ({ directory, ledger }: Chain): Promise<void> => {
  for (const kind of ["sale", "line"] as const) {
    const found = await queryArchive(
      join(directory, "archive"),
      `select _uuid, ${Object.keys(KINDS[kind])} from ${kind}`,
    );
    const rows = found.map(({ _uuid, ...values }) => ({ uuid: String(_uuid), attributes: { kind, ...values } }));
    expectRows(
      "the archive",
      rows,
      ledger.archived().filter(({ attributes }) => attributes.kind === kind),
    );
  }
};

const checkHealth = async ({ timeline }: Chain, node: ChainNode): Promise<void> => {
  const conflicts = await node.conflicts();
  if (conflicts.length > 0)
    throw new Error(`${node.name} lists ${conflicts.length} conflicts: ${JSON.stringify(conflicts[0])}`);
  await timeline.until(`${node.name} is healthy`, async () => {
    const status = await node.admin.status();
    if (status.health !== "ok") throw new Error(JSON.stringify(status));
  });
  await node.run("verify");
};

/** Checks that a tablet's home node still accepts a valid token, and rejects an altered or expired token. */
const checkTokens = async (
  { current, issuer, timeline }: Chain,
  { settings }: Tablet,
  early: Tokens,
): Promise<void> => {
  const { home, name: user } = settings;
  const syncWith = async (token: string): Promise<string> => {
    const { memoryClientStorage, openClient } = current.client;
    const options = { url: home.settings.syncUrl, user, kinds: KINDS, autoSync: false, accessToken: () => token };
    const client = await openClient({ ...options, storage: memoryClientStorage() });
    return client
      .sync()
      .then(
        () => "accepted",
        ({ code }) => code,
      )
      .finally(() => client.close());
  };
  // A busy node is waiting for the issuer's keys, and has not judged the token yet.
  const judge = (token: string): Promise<string> =>
    timeline.until(`${home.name} judges a token`, async () => {
      const outcome = await syncWith(token);
      return !["server_busy", "offline"].includes(outcome) && outcome;
    });
  const { access } = await signIn(issuer, user);
  await timeline.until(`${home.name} accepts a new token`, async () => (await syncWith(access)) === "accepted");
  const altered = access.replace(/[^.]+$/, early.access.replace(/.*\./, ""));
  expect(await judge(altered), `a token with the wrong signature at ${home.name}`).toBe("unauthorized");
  await timeline.until("the early token has expired", () => Date.now() > early.expiresAtMs + LEEWAY_MS);
  // A shop honours its offline grace until it notices that the issuer has returned.
  await timeline.until(
    `${home.name} rejects an expired token`,
    async () => (await judge(early.access)) === "unauthorized",
  );
};
