import { openSession } from "./session.js";

const PRICES = { Coffee: 320, Tea: 280, Cake: 450 };
const OFFLINE_FILES = [
  "/concordat.js",
  "/kinds.json",
  "/oidc-client-ts.min.js",
  "/session.js",
  "/settings.json",
  "/style.css",
  "/till.js",
];

const element = (id) => document.getElementById(id);
const create = (tag, textContent) => Object.assign(document.createElement(tag), { textContent });
const formatPrice = (cents) => (cents / 100).toLocaleString("en", { style: "currency", currency: "EUR" });
const readJson = async (path) => (await fetch(path)).json();

addEventListener("unhandledrejection", ({ reason }) => element("problem").replaceChildren(reason.message));

const showSales = async (db) => {
  for await (const { entries } of db.kinds.sale.live({ orderBy: "soldAt", reverse: true, limit: 20 })) {
    const lines = entries.map(
      ({ attributes: { cents, product, soldAt } }) =>
        `${soldAt.toLocaleTimeString()} · ${product} · ${formatPrice(cents)}`,
    );
    element("sales").replaceChildren(...lines.map((line) => create("li", line)));
  }
};

const showStatus = async (db) => {
  for await (const { problem, rejected, unsent } of db.liveStatus()) {
    element("status").textContent = unsent === 0 ? "No unsent sales" : `${unsent} unsent`;
    element("problem").textContent = problem?.message ?? "";
    // `unauthorized` can be temporary, so the page offers to sign in but never signs the user out.
    element("sign-in").hidden = !["unauthorized", "wrong_user", "closed"].includes(problem?.code);
    const retries = rejected.map(({ id, message }) =>
      Object.assign(create("button", `Retry a rejected sale: ${message}`), { onclick: () => db.retry(id) }),
    );
    element("rejected").replaceChildren(...retries);
  }
};

const start = async () => {
  const [settings, kinds] = await Promise.all(["/settings.json", "/kinds.json"].map(readJson));
  const { db, profile, signIn, signOut } = await openSession({ ...settings, kinds });
  Object.assign(element("sign-in"), { onclick: signIn, hidden: db !== undefined });
  if (!db) return;
  Object.assign(element("sign-out"), { onclick: signOut, hidden: false });
  element("title").textContent = `Shop ${profile.shop} · ${profile.sub}`;
  for (const [product, cents] of Object.entries(PRICES)) {
    const button = create("button", `${product} ${formatPrice(cents)}`);
    button.onclick = () => db.kinds.sale.create({ area: `shop-${profile.shop}`, product, cents, soldAt: new Date() });
    element("products").append(button);
  }
  await Promise.all([showSales(db), showStatus(db)]);
};

// A browser that does not trust the certificate rejects the worker. The till then opens only while it is online.
navigator.serviceWorker?.register(`/worker.js?files=${OFFLINE_FILES}`).catch(reportError);
start();
