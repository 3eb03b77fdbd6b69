// Runs the recipe of the guide "A lost or stolen device" in Chromium, and searches the browser's profile for the data.
import { createHash, randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defineKinds, openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import { serve } from "@hono/node-server";
import { expect, it, onTestFinished } from "vitest";
import { hasChromium, launchChromiumWithProfile } from "../testing/chromium.js";

const GUIDE = await readFile(new URL("../../../../docs/guides/lost-devices.md", import.meta.url), "utf8");
const BUNDLE = new URL("../../../../packages/concordat/dist/client/", import.meta.url);

const readModule = (name: string): string => GUIDE.split(`\`\`\`js\n// ${name}\n`)[1]?.split("```")[0] ?? "";

const kinds = defineKinds({
  patient: { area: { type: "string", index: true, fixed: true }, name: { type: "string" }, photo: { type: "file" } },
});

/** A browser compresses its rows, which leaves random strings intact. */
const [NAME, REPORT, PHOTO] = ["qZ7xKw3vJ9pLm2Rb", "Hd5tYc8nUg4sWf6e", "Aa1oIi0zXr7kVj3T"];
const SECRETS = [NAME, REPORT, PHOTO, createHash("sha256").update(PHOTO).digest("hex").slice(0, 16)];

/** Starts an application with the guide's server module, and a log-in that accepts the password "right". */
const startServer = async () => {
  const recipe = await import(`data:text/javascript,${encodeURIComponent(readModule("device-keys.js"))}`);
  const db = await openReplica({ storage: memoryStorage(), kinds: { ...kinds, ...(recipe.deviceKinds as object) } });
  const sessions = new Map<string | null, { readonly user: string; readonly id: string }>();
  const sync = createSync(db, {
    rightsOf: async ({ headers }) => {
      const session = sessions.get(headers.get("cookie"));
      if (!session || !(await recipe.findDevice(db, session))) return undefined;
      return { user: session.user, reads: ["north"], writes: ["north"], kinds: ["patient"] };
    },
  });
  const signIn = async (request: Request): Promise<Response> => {
    const { id, password, user } = Object(await request.json());
    const released = password === "right" && (await recipe.releaseKey(db, user, id));
    if (!released) return new Response(null, { status: 403 });
    const cookie = `session=${randomUUID()}`;
    sessions.set(cookie, { user, id: released.id });
    return Response.json(released, { headers: { "set-cookie": `${cookie}; Max-Age=3600` } });
  };
  const fetch = async (request: Request): Promise<Response> => {
    const name = new URL(request.url).pathname.slice(1);
    if (name === "sync") return sync(request);
    if (name === "sign-in") return signIn(request);
    if (!name.endsWith(".js")) return new Response("<!doctype html>", { headers: { "content-type": "text/html" } });
    const source = name === "device-key.js" ? readModule(name) : await readFile(new URL(name, BUNDLE));
    return new Response(source, { headers: { "content-type": "text/javascript" } });
  };
  const server = serve({ fetch, hostname: "127.0.0.1", port: 0, overrideGlobalObjects: false }) as Server;
  await once(server, "listening");
  onTestFinished(() => {
    server.close().closeAllConnections();
    return db.close();
  });
  const uuid = await db.kinds.patient.create({ area: "north", name: NAME });
  return { db, recipe, sessions, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, uuid };
};

const useTablet = async (url: string) => {
  const profile = await mkdtemp(join(tmpdir(), "concordat-profile-"));
  onTestFinished(() => rm(profile, { recursive: true, force: true, maxRetries: 5 }));
  /** Starts the browser, runs the body of a function in a page, and closes the browser. */
  const run = async (body: string): Promise<unknown> => {
    const browser = await launchChromiumWithProfile(profile);
    try {
      const page = await browser.newPage();
      await page.goto(url);
      return await page.evaluate(`(async () => {
        const [{ openClient }, { signIn, unlock }] = [await import("/index.js"), await import("/device-key.js")];
        const open = (more) => openClient({ url: "/sync", user: "ann", kinds: ${JSON.stringify(kinds)}, autoSync: false, ...more });
        const failureOf = (promise) => promise.then(() => "none", (error) => (typeof error.code === "string" ? error.code : error.name));
        ${body}
      })()`);
    } finally {
      await browser.close();
    }
  };
  const findSecrets = async (): Promise<string[]> => {
    const files = (await readdir(profile, { recursive: true, withFileTypes: true })).filter((one) => one.isFile());
    const contents = await Promise.all(files.map(({ name, parentPath }) => readFile(join(parentPath, name))));
    const forms = (secret: string) => [Buffer.from(secret), Buffer.from(secret, "utf16le")];
    return SECRETS.filter((secret) => contents.some((bytes) => forms(secret).some((form) => bytes.includes(form))));
  };
  return { findSecrets, run };
};

const work = (uuid: string): string => `
  await db.sync();
  await db.kinds.patient.modify("${uuid}", { name: "${REPORT}" });
  await db.kinds.patient.putFile("${uuid}", "photo", new Blob(["${PHOTO}"]));`;

it.runIf(hasChromium)("a tablet without a key reveals its data", async () => {
  const { url, uuid } = await startServer();
  const { findSecrets, run } = await useTablet(url);
  await run(`await signIn("ann", "right", "first words"); const db = await open(); ${work(uuid)}`);
  expect(await findSecrets()).toEqual(SECRETS);
});

it.runIf(hasChromium)("a lost tablet reveals nothing, is revoked, and delivers its work when it returns", async () => {
  const { db, recipe, sessions, url, uuid } = await startServer();
  const { findSecrets, run } = await useTablet(url);
  await run(`const db = await open({ encryptionKey: await signIn("ann", "right", "first words") }); ${work(uuid)}`);
  expect(await findSecrets()).toEqual([]);

  const [{ id } = { id: "" }] = sessions.values();
  await recipe.revoke(db, id);
  const whileRevoked = await run(`
    const failures = [await failureOf(open()), await failureOf(unlock("ann", "a guess")), await failureOf(signIn("ann", "right", "x"))];
    const db = await open({ encryptionKey: await unlock("ann", "first words") });
    return [...failures, (await db.kinds.patient.get("${uuid}")).attributes.name, await failureOf(db.sync())];`);
  expect(whileRevoked).toEqual(["wrong_key", "OperationError", "Error", REPORT, "unauthorized"]);

  await Object(db.kinds).device.modify(id, { isRevoked: false });
  await run(`
    const db = await open({ encryptionKey: await signIn("ann", "right", "the user has forgotten the first words") });
    await db.sync();
    await db.close({ erase: true });`);
  const { name, photo } = (await db.kinds.patient.get(uuid))?.attributes ?? {};
  expect([name, new TextDecoder().decode(photo?.bytes), await findSecrets()]).toEqual([REPORT, PHOTO, []]);
});
