import type { InvitationJson, MembersAnswer, RuleJson, TokensAnswer } from "@concordat/daemon";
import type { EntryJson } from "@concordat/http-api/json";
import type { Request } from "playwright-core";
import { expect } from "vitest";
import type { TestNode } from "../testing/node.js";
import { openPage } from "../testing/page.js";
import { startDemoCluster } from "./demo-cluster.js";

/** A test step that uses one web UI control while a second client changes the same data. */
export interface Step {
  readonly title: string;
  /** The write calls that the step covers. Each is identified by a file name in `apps/ui/src` and a function name. */
  readonly calls: readonly string[];
  readonly run: (scene: Awaited<ReturnType<typeof openScene>>) => Promise<void>;
}

/** Starts a cluster and its web UI. The test itself is the second client, and uses the API of `hq`. */
export const openScene = async () => {
  const cluster = await startDemoCluster([]);
  const { hq, standby, products } = cluster;
  const names = [
    "assam",
    "darjeeling",
    "earlGrey",
    "gunpowder",
    "jasmine",
    "lapsang",
    "matcha",
    "oolong",
    "sencha",
  ] as const;
  const teas = Object.fromEntries(names.map((name, at) => [name, products[at]])) as Record<
    (typeof names)[number],
    string
  >;
  await hq.ask("POST", "/v1/admin/rules", { name: "product.sizes", rules: ["merge=map"] });
  await hq.patch(teas.darjeeling, { stock: 5, tags: ["black"], sizes: { small: 1, large: 2 } });
  const page = await openPage(hq);

  /** Confirms an action, waits for its result, and expects exactly these changes. `null` represents a deletion. */
  const expectWrites = async (
    confirm: () => Promise<unknown>,
    result: string | RegExp,
    changes: Readonly<Record<string, object | null>> = {},
  ): Promise<void> => {
    const expected = await stateOf(hq);
    for (const [key, values] of Object.entries(changes))
      expected[key] = values === null ? undefined : { ...expected[key], ...values };
    await confirm();
    await page.getByText(result).first().waitFor();
    expect(await stateOf(hq), String(result)).toEqual(expected);
  };

  const runningRequests = new Set<Request>();
  page.on("request", (request) => runningRequests.add(request));
  page.on("requestfinished", (request) => runningRequests.delete(request));
  page.on("requestfailed", (request) => runningRequests.delete(request));

  /** Delays the requests to a URL, so that the web UI shows stale data. Returns a function that ends the delay. */
  const freeze = async (url: RegExp): Promise<() => void> => {
    let thaw = (): void => {};
    const isThawed = new Promise<void>((resolve) => {
      thaw = resolve;
    });
    await page.route(url, (route) => {
      runningRequests.delete(route.request());
      return isThawed.then(() => route.continue());
    });
    // A request that is already under way could still read the second client's next change.
    await expect.poll(() => [...runningRequests].some((request) => url.test(request.url()))).toBe(false);
    return thaw;
  };

  return {
    cluster,
    hq,
    standby,
    teas,
    page,
    dialog: page.getByRole("dialog"),
    click: (name: string | RegExp) => page.getByRole("button", { name, exact: true }).last().click(),
    enter: () => page.keyboard.press("Enter"),
    expectWrites,
    freeze,
  };
};

/**
 * Reads everything that the web UI can change. Entries are keyed by UUID, and other items have keys such as "member
 * thun".
 */
const stateOf = async (node: TestNode): Promise<Record<string, object | undefined>> => {
  const [{ entries }, rules, { tokens }, { invitations }, { members, approved }, status] = await Promise.all([
    node.ask<{ entries: EntryJson[] }>("GET", "/v1/entries?limit=1000"),
    node.ask<RuleJson[]>("GET", "/v1/admin/rules"),
    node.ask<TokensAnswer>("GET", "/v1/admin/tokens"),
    node.ask<{ invitations: InvitationJson[] }>("GET", "/v1/admin/invitations"),
    node.ask<MembersAnswer>("GET", "/v1/admin/members"),
    node.status(),
  ]);
  const open = invitations.filter(({ usedBy }) => usedBy === undefined).map(({ name }) => name);
  return Object.fromEntries([
    ...entries.map(({ uuid, attributes }) => [uuid, attributes]),
    ...rules.map((rule) => [`rule ${rule.name}`, rule]),
    ...tokens.map(({ name, scope, createdAt }) => [`token ${name}`, { scope, createdAt }]),
    ...open.map((name) => [`invitations of ${name}`, { count: open.filter((other) => other === name).length }]),
    ...members.map(({ origin, id, role, site, contact }) => [
      `member ${origin}`,
      { id, role, ...site, reads: site?.reads.toSorted(), expectEverySeconds: contact?.expectEverySeconds },
    ]),
    ["approved", approved],
    ["paused", status.partners.filter(({ state }) => state === "paused").map(({ origin }) => origin)],
    ["certificate", { fingerprint: status.certificate?.fingerprintSha256, isRenewing: status.renewal !== undefined }],
  ]);
};
