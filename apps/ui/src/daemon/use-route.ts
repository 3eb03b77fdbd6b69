import { useEffect, useState } from "preact/hooks";
import { type AppRoute, hrefOf, parseAppRoute } from "../model/app-route.js";

const REPLACED = "concordat-route-replaced";

/** Returns the route in the URL fragment, or `undefined` if the fragment is not a route. */
export const useRoute = (): AppRoute | undefined => {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const follow = (): void => setHash(location.hash);
    // Use "popstate" because "hashchange" fires later, possibly after the next key press.
    addEventListener("popstate", follow);
    addEventListener(REPLACED, follow);
    return () => {
      removeEventListener("popstate", follow);
      removeEventListener(REPLACED, follow);
    };
  }, []);
  return parseAppRoute(hash);
};

export const goTo = (route: AppRoute): void => {
  location.hash = hrefOf(route);
};

/** Changes the route without adding a step to the browser's history, for example while the user types a search. */
export const replaceRoute = (route: AppRoute): void => {
  history.replaceState(history.state, "", hrefOf(route));
  dispatchEvent(new Event(REPLACED));
};
