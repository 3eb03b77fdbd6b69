/** Appends a token to a JSON pointer, escaping it as RFC 6901 requires. */
export const pointerTo = (parent: string, token: string | number): string =>
  `${parent}/${typeof token === "number" ? token : token.replaceAll("~", "~0").replaceAll("/", "~1")}`;
