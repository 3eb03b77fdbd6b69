// A service worker for a page without a build step. It keeps the page's own files available offline, and Concordat takes
// care of the data. Register it with the list of those files, as in "/worker.js?files=/main.js,/style.css".
const FILES = ["/", ...new URL(location.href).searchParams.get("files").split(",")];

/** A network that drops all packets reports no error, so a page load waits only this long for a newer version. */
const PATIENCE_MS = 3_000;

/** Stores all files or none, so that the cache never holds a proxy's error page or half of a new version. */
const storeFiles = async () => {
  const signal = AbortSignal.timeout(60_000);
  const cache = await caches.open("page");
  await cache.addAll(FILES.map((file) => new Request(file, { cache: "no-cache", signal })));
};

const readFile = async (path, request) => (await caches.match(path)) ?? fetch(request);

self.addEventListener("install", (event) => event.waitUntil(storeFiles()));

self.addEventListener("fetch", (event) => {
  const { request } = event;
  const { origin, pathname } = new URL(request.url);
  if (request.method !== "GET" || origin !== location.origin) return;
  if (request.mode === "navigate") {
    const refreshing = storeFiles().catch(() => undefined);
    const timeout = new Promise((resolve) => setTimeout(resolve, PATIENCE_MS));
    event.waitUntil(refreshing);
    event.respondWith(Promise.race([refreshing, timeout]).then(() => readFile("/", request)));
  } else if (FILES.includes(pathname)) event.respondWith(readFile(pathname, request));
});
