// Builds a technician's page from the recipes in the guides on sharing and on files, and runs it against the
// guide's server. The tests check that work in progress survives when nothing but a view selects its job.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { memoryClientStorage, openClient } from "@concordat/client";
import { defineKinds, openReplica, parseUuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import { serve } from "@hono/node-server";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";

const CLIENT = new URL("../../../../packages/concordat/dist/client/index.js", import.meta.url);

/** Returns the code blocks of a guide that match `start`, without their imports. */
const recipesOf = (guide: string, start: RegExp): string => {
  const text = readFileSync(new URL(`../../../../docs/guides/${guide}`, import.meta.url), "utf8");
  const blocks = [...text.matchAll(/```js\n(.*?)```/gs)].map(([, code = ""]) => code.replace(/^import .*\n+/gm, ""));
  return blocks.filter((code) => start.test(code)).join("\n");
};

const KINDS = recipesOf("sharing.md", /^\/\/ subscriptions\.mjs/);
const SERVER = recipesOf("sharing.md", /^\/\/ On the server/);
const VIEWS = recipesOf("sharing.md", /^\/\/ In the page/);
const PHOTOS = recipesOf("files.md", /^const (attachPhoto|resized|prefetchPhotos) =/);

const PAGE = `<!doctype html>
<ul></ul>
<label>Photo of a fault <input type="file"></label>
<form hidden><output></output><textarea aria-label="Report"></textarea><button>Submit</button></form>
<script type="module">
  import { defineKinds, openClient, subscribe, subscribeDraft } from "/client.js";
  ${KINDS}
  const user = "ann";
  const phone = await openClient({ url: "/sync", user, kinds, accessToken: () => user });
  ${VIEWS}
  ${PHOTOS}
  prefetchPhotos(phone);

  const [list, camera, form, assignee, report] = document.querySelectorAll("ul, input, form, output, textarea");
  const showForm = async (job) => {
    subscribeDraft(phone, "job", await openJob(job), (draft) => {
      assignee.value = draft.values.assignee;
      report.value = draft.values.report ?? "";
      report.oninput = () => draft.set({ report: report.value });
      form.onsubmit = (event) => {
        event.preventDefault();
        draft.save();
      };
    });
    form.hidden = false;
  };
  subscribe(phone.kinds.job.live({ where: { assignee: user }, include: { customer: true } }), ({ entries }) => {
    const rows = entries.map(({ uuid, attributes, included }) => {
      const textContent = attributes.title + " at " + included.customer?.attributes.name;
      return Object.assign(document.createElement("li"), { textContent, onclick: () => showForm(uuid) });
    });
    list.replaceChildren(...rows);
  });
  camera.onchange = async () => {
    const job = await createJob("south", "Leaking valve", (await phone.kinds.customer.first()).uuid);
    // A user takes longer than the server needs to confirm the job.
    await phone.sync();
    await attachPhoto(phone, { job }, camera.files[0]);
  };
  globalThis.phone = phone;
</script>`;

const runRecipes = (code: string, scope: object, result: string) =>
  new Function(...Object.keys(scope), `return (async () => {\n${code}\nreturn ${result};\n})();`)(
    ...Object.values(scope),
  );

/** Starts the guide's server, on which Ann is assigned one job of another team. */
const startServer = async () => {
  const [closing, warnings] = [new AbortController(), [] as string[]];
  const options = { signal: closing.signal, onWarning: (message: string) => warnings.push(message), onRejection() {} };
  const scope = {
    defineKinds,
    memoryStorage,
    openReplica,
    parseUuid,
    createSync: (replica: never, given: object) => createSync(replica, { ...given, ...options } as never),
  };
  const { db, kinds, sync } = await runRecipes(KINDS + SERVER, scope, "{ db, kinds, sync }");
  onTestFinished(() => {
    closing.abort();
    return db.close();
  });
  const customer = await db.kinds.customer.create({ area: "south", name: "Mill Bakery" });
  const addJob = (more: object = {}) =>
    db.kinds.job.create({ area: "south", title: "Boiler", customer, status: "open", statusAt: new Date(), ...more });
  return { addJob, db, job: await addJob({ assignee: "ann" }), kinds, sync, warnings };
};

describe.skipIf(!hasChromium)("a page with the guides' recipes and the default options", () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchChromium();
  });
  afterAll(() => browser.close());

  const openPage = async () => {
    const server = await startServer();
    const network = { losesDownloads: false, downloads: 0 };
    const fetch = (request: Request): Response | Promise<Response> => {
      const { pathname } = new URL(request.url);
      if (pathname === "/client.js")
        return new Response(readFileSync(CLIENT), { headers: { "content-type": "text/javascript" } });
      if (pathname !== "/sync") return new Response(PAGE, { headers: { "content-type": "text/html" } });
      if (request.method !== "GET") return server.sync(request);
      network.downloads += 1;
      return network.losesDownloads ? new Response(null, { status: 502 }) : server.sync(request);
    };
    const listener = serve({ fetch, hostname: "127.0.0.1", port: 0, overrideGlobalObjects: false }) as Server;
    await once(listener, "listening");
    const page = await browser.newPage();
    onTestFinished(async () => {
      await page.close();
      listener.close().closeAllConnections();
    });
    const errors: unknown[] = [];
    page.on("pageerror", (error) => errors.push(error));
    await page.goto(`http://127.0.0.1:${(listener.address() as AddressInfo).port}`);
    await page.getByText("Boiler at Mill Bakery").waitFor();
    const expectSettled = async (): Promise<void> => {
      await expect.poll(() => page.evaluate("phone.status()")).toMatchObject({ unsent: 0, rejected: [] });
      expect([errors, server.warnings]).toEqual([[], []]);
    };
    const imageTypes = async (): Promise<unknown[]> => {
      const { entries } = await server.db.kinds.photo.query();
      return entries.map(({ attributes }: { attributes: { image?: Blob } }) => attributes.image?.type);
    };
    return { ...server, expectSettled, imageTypes, network, page };
  };

  it("delivers a photo for another team's job", async () => {
    const { expectSettled, imageTypes, page } = await openPage();
    const picture = { name: "valve.png", mimeType: "image/png", buffer: await page.screenshot() };
    await page.getByLabel("Photo of a fault").setInputFiles(picture);
    await expect.poll(imageTypes).toEqual(["image/jpeg"]);
    await expectSettled();
    expect(await page.evaluate("phone.kinds.photo.count()")).toBe(1);
  });

  it("delivers a photo whose entry has left the device, because its job has no view", async () => {
    const { addJob, expectSettled, imageTypes, page } = await openPage();
    const photo = await page.evaluate(`phone.kinds.photo.create({ job: "${await addJob()}" })`);
    await expect.poll(() => page.evaluate("phone.kinds.photo.count()")).toBe(0);
    await page.evaluate(`phone.kinds.photo.putFile("${photo}", "image", new Blob(["pixels"], { type: "image/png" }))`);
    await expect.poll(imageTypes).toEqual(["image/png"]);
    await expectSettled();
  });

  it("submits an open form after its job has been reassigned", async () => {
    const { db, expectSettled, job, page } = await openPage();
    await page.getByRole("listitem").click();
    await page.getByLabel("Report").fill("Replaced the seal.");
    await db.kinds.job.modify(job, { assignee: "bob" });
    await page.getByRole("listitem").waitFor({ state: "detached" });
    await expect.poll(() => page.getByRole("status").textContent()).toBe("bob");
    await page.getByRole("button", { name: "Submit" }).click();
    await expect.poll(async () => (await db.kinds.job.get(job)).attributes.report).toBe("Replaced the seal.");
    await expectSettled();
  });

  it("downloads a job's photo in advance, even after a failure, and shows it offline", async () => {
    const { db, expectSettled, job, network, page } = await openPage();
    network.losesDownloads = true;
    const image = { name: "plate.jpg", type: "image/jpeg", bytes: Buffer.from("type plate") };
    const photo = await db.kinds.photo.create({ job, image });
    await expect.poll(() => network.downloads).toBeGreaterThan(0);
    const setOffline = async (isOffline: boolean): Promise<void> => {
      await page.context().setOffline(isOffline);
      await page.evaluate("phone.sync().catch(() => undefined)");
    };
    await setOffline(true);
    network.losesDownloads = false;
    const downloaded = page.waitForEvent("requestfinished", (request) => request.method() === "GET");
    await setOffline(false);
    await downloaded;
    await expectSettled();
    await setOffline(true);
    const read = `phone.kinds.photo.getFile("${photo}", "image").then((blob) => blob.text())`;
    expect(await page.evaluate(read)).toBe("type plate");
  });
});

describe("the guide's views", () => {
  const openPhone = async ({ kinds, sync }: Awaited<ReturnType<typeof startServer>>) => {
    const phone = await openClient({
      url: "http://localhost/sync",
      user: "ann",
      kinds,
      accessToken: () => "ann",
      fetch: (url, init) => sync(new Request(url, init)),
      storage: memoryClientStorage(),
      autoSync: false,
    });
    onTestFinished(() => phone.close());
    await phone.sync();
    return runRecipes(VIEWS, { phone, user: "ann" }, "{ phone, openJob, openRejected, VIEWS_MAX }");
  };

  it("are merged without a rejection if two devices open the same jobs", async () => {
    const server = await startServer();
    const [other, devices] = [await server.addJob(), [await openPhone(server), await openPhone(server)]];
    const syncAll = async (): Promise<void> => {
      for (const { phone } of [...devices, ...devices]) await phone.sync();
    };
    for (const job of [server.job, server.job, other]) {
      for (const { openJob } of devices) await openJob(job);
      await syncAll();
    }
    await devices[0].openJob(other);
    await syncAll();
    expect(await server.db.kinds.view.count()).toBe(2);
    for (const { phone } of devices) expect([phone.status().rejected, await phone.kinds.job.count()]).toEqual([[], 2]);
  });

  it("keep the job of a rejected write, and bring that job back after another device has dropped it", async () => {
    const server = await startServer();
    const { addJob, db, job } = server;
    const [ann, tablet] = [await openPhone(server), await openPhone(server)];
    await ann.openJob(job);
    await ann.phone.kinds.job.modify(job, { report: "Mine" });
    await db.kinds.job.modify(job, { assignee: "bob", report: "Theirs" });
    for (let count = 0; count <= ann.VIEWS_MAX; count += 1) await ann.openJob(await addJob());
    expect(ann.phone.status().rejected).toMatchObject([{ mismatches: [{ current: "Theirs" }] }]);

    await tablet.phone.sync();
    await tablet.openJob(await addJob());
    await ann.phone.sync();
    expect([await ann.phone.kinds.job.count(), await ann.phone.kinds.job.get(job)]).toEqual([ann.VIEWS_MAX, undefined]);
    const item = await ann.openRejected(ann.phone.status().rejected[0]);
    expect(item.mismatches).toMatchObject([{ current: "Theirs" }]);
    await ann.phone.retry(item.id);
    await ann.phone.sync();
    expect((await db.kinds.job.get(job)).attributes.report).toBe("Mine");
  });

  it("deliver the newest job to a user with more than 1,000 views, one of which is malformed", async () => {
    const server = await startServer();
    const { addJob, db, warnings } = server;
    const addView = (entry: string, sequence: number) => db.kinds.view.create({ area: "user ann", entry, sequence });
    await Promise.all(Array.from({ length: 1_001 }, async (_, at) => addView(await addJob(), at)));
    await addView("job 17", 1_001);
    const { openJob, phone } = await openPhone(server);
    await phone.kinds.job.modify(server.job, { report: "An unsent write prevents the deletion of views." });
    expect([(await openJob(await addJob({ title: "Newest" })))?.attributes.title, warnings]).toEqual(["Newest", []]);
  });

  it("do not reveal the customer of a forbidden job", async () => {
    const server = await startServer();
    const customer = await server.db.kinds.customer.create({ area: "south", name: "The Bank" });
    const { openJob, phone } = await openPhone(server);
    expect(await openJob(await server.addJob({ area: "security", customer }))).toBeUndefined();
    expect(await phone.kinds.customer.get(customer)).toBeUndefined();
  });
});
