import { Problem } from "@concordat/json";

/**
 * Throws a `Problem` if a percent-escape in the URL is not valid UTF-8, because a search for such a string would
 * silently find nothing.
 */
export const expectWholeAddress = (url: string): void => {
  if (!/%[89a-f]/i.test(url)) return;
  const wrong = url.match(/(?:%[89a-f][0-9a-f])+/gi)?.find((escapes) => !isText(escapes));
  if (wrong === undefined) return;
  throw new Problem(
    "malformed_request",
    `The URL contains ${wrong}, which is not valid UTF-8. Encode characters as UTF-8, such as %C3%BC for ü.`,
  );
};

const isText = (escapes: string): boolean => {
  try {
    return decodeURIComponent(escapes) !== "";
  } catch {
    return false;
  }
};
