import type { InviteAnswer, MembersAnswer } from "@concordat/daemon";
import { expect } from "vitest";
import { visit } from "../testing/data-pages.js";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { createCaller, createNode, createPair } from "../testing/nodes.js";
import { openPage, showNode } from "../testing/page.js";
import { joinShop, shopToken } from "../testing/sites.js";
import type { Step } from "./concurrent-scene.js";

const invite = (node: TestNode, terms: object) => node.ask<InviteAnswer>("POST", "/v1/admin/invitations", terms);

/**
 * The test steps for the controls that change the settings and the cluster. Each step continues where the previous step
 * left off.
 */
export const CLUSTER_STEPS: readonly Step[] = [
  {
    title: "The schema dialogs ask again if the attribute has changed, and do not replace a new one.",
    calls: ["attribute-dialog daemon.changeRules", "schema-panel daemon.changeRules"],
    run: async ({ hq, page, dialog, click, expectWrites }) => {
      await visit(page, "/settings/schema");
      for (const [opener, confirm, theirs] of [
        ["Edit… order.state", "Save", "default=new"],
        ["Remove… order.state", "Remove", "default=packed"],
      ] as const) {
        await click(opener);
        if (confirm === "Save") await dialog.getByLabel("Default").fill("mine");
        await hq.ask("POST", "/v1/admin/rules", { name: "order.state", rules: [theirs] });
        await expectWrites(() => click(confirm), "someone else has just changed order.state");
        await click("Cancel");
      }
      await click("Add attribute…");
      await dialog.getByLabel("Attribute", { exact: true }).fill("weight");
      await dialog.getByLabel("Type", { exact: true }).selectOption("string");
      await hq.ask("POST", "/v1/admin/rules", { name: "weight", rules: ["type=number"] });
      await expectWrites(() => click("Save"), "The schema already has weight");
      await click("Cancel");
    },
  },
  {
    title: "A token that someone else has just created is neither revoked nor replaced.",
    calls: ["token-dialogs daemon.revokeToken", "token-dialogs daemon.createToken"],
    run: async ({ hq, page, dialog, click, expectWrites }) => {
      await visit(page, "/settings/tokens");
      await click("Revoke… prometheus");
      await hq.ask("DELETE", "/v1/admin/tokens/prometheus");
      await hq.ask("POST", "/v1/admin/tokens", { name: "prometheus", scope: "monitor" });
      await expectWrites(() => click("Revoke"), "Nothing was revoked");
      await click("Cancel");
      await click("Create token…");
      await dialog.getByRole("textbox", { name: "Name" }).fill("till");
      await hq.ask("POST", "/v1/admin/tokens", { name: "till", scope: "write" });
      await expectWrites(() => click("Create token"), /^Failed: .*till/);
      await click("Cancel");
    },
  },
  {
    title: "A backup writes nothing else.",
    calls: ["backup-panel daemon.backUp"],
    run: async ({ hq, page, click, expectWrites }) => {
      await visit(page, "/settings/backups");
      await page.getByText("Last backup").waitFor();
      await hq.ask("POST", "/v1/admin/backups");
      await expectWrites(() => click("Back up now"), /^Backed up /);
    },
  },
  {
    title: "A reload applies only what its preview has shown.",
    calls: ["reload-button daemon.reload"],
    run: async ({ hq, page, dialog, click, expectWrites }) => {
      await visit(page, "/nodes/~");
      await click("Reload configuration…");
      await dialog.getByText("Nothing would change.").waitFor();
      await hq.addReplicationLines("task_poll_interval = 7\n");
      await expectWrites(() => click("Reload"), "Nothing was reloaded");
      await click("Cancel");
    },
  },
  {
    title: "A certificate that someone else has just renewed is not renewed again.",
    calls: ["certificate-panel daemon.renewCertificate"],
    run: async ({ hq, page, click, expectWrites }) => {
      await visit(page, "/nodes/~");
      await click("Renew…");
      const before = (await hq.status()).certificate?.fingerprintSha256;
      await hq.ask("POST", "/v1/admin/renew-certificate", { now: false });
      await eventually(
        () => hq.status(),
        ({ certificate, renewal }) => renewal === undefined && certificate?.fingerprintSha256 !== before,
      );
      await expectWrites(() => click("Renew"), "someone else has just changed the certificate");
      await click("Cancel");
    },
  },
  {
    title: "The dialog that pauses or resumes a link does not turn into its opposite.",
    calls: ["link-panel daemon.pause", "link-panel daemon.resume"],
    run: async ({ hq, standby, page, dialog, click, expectWrites }) => {
      await showNode(page, standby);
      for (const [act, verb, opposite] of [
        ["pause", "Pause", "Resume"],
        ["resume", "Resume", "Pause"],
      ] as const) {
        await click(`${verb}…`);
        await hq[act](standby);
        await page.getByText(`${opposite}…`).waitFor();
        await expectWrites(() => dialog.getByRole("button").last().click(), `Someone else had already ${act}d`);
        await click("Close");
      }
    },
  },
  {
    title: "A node that someone else has renamed is neither promoted nor renamed again.",
    calls: ["membership-panel daemon.changeMember", "membership-panel daemon.renameMember"],
    run: async ({ hq, page, dialog, click, expectWrites }) => {
      const reader = await createNode();
      await reader.start();
      await reader.json("join", (await invite(hq, { readOnly: true })).token);
      const numeric = `repl://127.0.0.1:${reader.port}`;
      await showNode(page, reader);
      await click("Promote…");
      await hq.ask("POST", "/v1/admin/members/rename", { name: reader.origin, origin: numeric });
      await expectWrites(() => click("Promote"), "renamed, removed or replaced");
      await click("Cancel");
      await showNode(page, { origin: numeric });
      await click("Rename…");
      await dialog.getByLabel("New origin").fill(`repl://[::1]:${reader.port}`);
      await hq.ask("POST", "/v1/admin/members/rename", { name: numeric, origin: reader.origin });
      await expectWrites(() => click("Rename"), "renamed, removed or replaced");
      await click("Cancel");
      await hq.ask("POST", "/v1/admin/members/remove", { name: reader.origin });
      await reader.stop();
    },
  },
  {
    title: "An invitation warns about a name that has just been taken, and leaves that member alone.",
    calls: ["invite-button daemon.invite"],
    run: async ({ hq, page, dialog, click, expectWrites }) => {
      await visit(page, "/nodes");
      await click("Invite a node…");
      await dialog.getByRole("textbox", { name: "Name" }).fill("thun");
      await joinShop(hq, "thun");
      await dialog.getByText("A node named thun is already in the cluster").waitFor();
      await expectWrites(() => click("Create invitation"), "Invitation created", {
        "invitations of thun": { count: 1 },
      });
      await click("Close");
    },
  },
  {
    title: "Revoking an invitation says so if a node has just joined with it.",
    calls: ["invitation-table daemon.revokeInvitation"],
    run: async ({ hq, page, click, expectWrites }) => {
      const token = await shopToken(hq, "chur");
      await page.getByRole("link", { name: /^Invitations/ }).click();
      await click("Revoke… chur");
      await (await createCaller("chur")).json("join", token);
      await page
        .getByRole("table", { name: "invitations" })
        .getByRole("rowheader", { name: /^chur /, includeHidden: true })
        .waitFor({ state: "detached" });
      await expectWrites(() => click("Revoke"), "chur has already joined with this invitation");
      await click("Cancel");
    },
  },
  {
    title: "An approval does not admit another machine that now waits under the same name.",
    calls: ["approvals daemon.changeMember"],
    run: async ({ hq, click, expectWrites }) => {
      const waiting = async () => (await hq.ask<MembersAnswer>("GET", "/v1/admin/members")).waitingIds?.sion;
      /**
       * Sends a join request from a machine named "sion". The machine stays in the list of waiting nodes even after its
       * attempt has ended.
       */
      const askToJoin = async (terms: object): Promise<void> => {
        const before = await waiting();
        const { id, token } = await invite(hq, { name: "sion", requiresApproval: true, ...terms });
        const joining = (await createCaller("sion")).run("join", token);
        await eventually(waiting, (now) => now !== before);
        await hq.ask("DELETE", `/v1/admin/invitations/${id}`);
        await joining;
      };
      await askToJoin({ reads: ["sion"] });
      await click("Approve… sion");
      await askToJoin({});
      await expectWrites(() => click("Approve"), "another machine is now waiting under the name sion");
      await click("Cancel");
    },
  },
  {
    title: "The areas of a site merge, and its overdue time is not overwritten.",
    calls: ["site-panel daemon.changeAreas", "site-panel daemon.expectEvery"],
    run: async ({ hq, page, dialog, click, expectWrites }) => {
      await visit(page, "/nodes/thun");
      await click("Change areas…");
      await dialog.getByLabel("Areas that it holds").fill("all, thun, north");
      await hq.ask("POST", "/v1/admin/members/areas", { name: "thun", reads: ["thun", "offers"] });
      await expectWrites(() => click("Change areas"), "Their changes were kept", {
        "member thun": { reads: ["north", "offers", "thun"] },
      });
      await click("Close");
      await click("Set overdue time…");
      await dialog.getByLabel("Report as overdue after").selectOption("1 day");
      await hq.ask("POST", "/v1/admin/members/set", { names: ["thun"], expectEveryMs: 3_600_000 });
      await expectWrites(() => click("Save"), "someone else has just changed the overdue time");
      await click("Cancel");
    },
  },
  {
    title: "A machine that now has the name of a member is neither retired nor removed.",
    calls: ["membership-panel daemon.changeMember"],
    run: async ({ hq, click, expectWrites, freeze }) => {
      for (const [opener, confirm] of [
        ["Retire…", "Retire and erase"],
        ["Remove…", "Remove"],
      ] as const) {
        await click(opener);
        // Hold back the web UI's polling requests, to simulate a slow connection.
        const thaw = await freeze(/\/api\/overview$/);
        await hq.ask("POST", "/v1/admin/members/remove", { name: "thun" });
        await joinShop(hq, "thun");
        thaw();
        await expectWrites(() => click(confirm), "renamed, removed or replaced");
        await click("Cancel");
      }
    },
  },
  {
    title: "A refresh asks again before it discards more entries than it has listed.",
    calls: ["use-refresh daemon.refresh"],
    run: async () => {
      const [partner, node] = await createPair();
      await partner.addPartner(node);
      await node.addPartner(partner);
      await Promise.all([partner.start(), node.start()]);
      await partner.put({ name: "Theirs" });
      await node.put({ name: "First" });
      await node.linkIs(partner, "domain-mismatch");
      const page = await openPage(node);
      const click = (name: string | RegExp) => page.getByRole("button", { name }).last().click();
      await showNode(page, partner);
      await click(/^Replace the data on /);
      await node.put({ name: "Second" });
      await click("Replace data");
      await page.getByRole("dialog", { name: "2 entries only on this node" }).waitFor();
      await node.put({ name: "Third" });
      const before = await node.export();
      await click("Discard them and replace");
      await page.getByRole("dialog", { name: "3 entries only on this node" }).getByText("has changed since").waitFor();
      expect(await node.export()).toBe(before);
      await click("Discard them and replace");
      await page.getByText("discarded 3 entries").waitFor();
    },
  },
];
