import { useEffect, useState } from "preact/hooks";
import { addressOf, parseRoute, type Route } from "../model/data/route.js";

/** Returns the route in the URL fragment, or `undefined` if the fragment is not a route. */
export const useRoute = (): Route | undefined => {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const follow = (): void => setHash(location.hash);
    // Use "popstate" because "hashchange" fires later, possibly after the next key press.
    addEventListener("popstate", follow);
    return () => removeEventListener("popstate", follow);
  }, []);
  return parseRoute(hash);
};

export const goTo = (route: Route): void => {
  location.hash = addressOf(route);
};
