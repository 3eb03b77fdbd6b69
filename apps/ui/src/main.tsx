import { options, render } from "preact";
import { App } from "./components/app.js";
import { guardDoubleClicks } from "./components/double-click-guard.js";
import { exchangeToken, httpDaemon } from "./daemon/daemon.js";
import { keepPlace } from "./daemon/keep-place.js";
import { loadTypeface } from "./style/typeface.js";

// Effects move focus, open dialogs and add key listeners. Run them as microtasks, before the next key event, because a
// fast typist can press several keys before the next animation frame.
options.requestAnimationFrame = queueMicrotask;

/** Signs in with the one-time token in the URL fragment, and removes the token from the address bar and the history. */
const enter = async (): Promise<void> => {
  const token = location.hash.slice(1);
  // After a reload, the fragment contains a route instead of a token.
  if (token === "" || token.startsWith("/")) return;
  history.replaceState(null, "", location.pathname);
  // A rejected token is harmless if a session already exists. Otherwise, the first request reports the missing session.
  await exchangeToken(token).catch(() => false);
};

const page = document.querySelector("#page");
if (page)
  void Promise.all([enter(), loadTypeface()]).then(() => {
    keepPlace();
    guardDoubleClicks();
    render(<App daemon={httpDaemon} />, page);
  });
