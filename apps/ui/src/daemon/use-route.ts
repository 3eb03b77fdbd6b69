import { useEffect, useState } from "preact/hooks";
import { type AppRoute, hrefOf, parseAppRoute } from "../model/app-route.js";

/** Returns the route in the URL fragment, or `undefined` if the fragment is not a route. */
export const useRoute = (): AppRoute | undefined => {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const follow = (): void => setHash(location.hash);
    // Use "popstate" because "hashchange" fires later, possibly after the next key press.
    addEventListener("popstate", follow);
    return () => removeEventListener("popstate", follow);
  }, []);
  return parseAppRoute(hash);
};

export const goTo = (route: AppRoute): void => {
  location.hash = hrefOf(route);
};
