import { Problem } from "@concordat/json";

/** @throws Problem if an escape stands for no text in UTF-8: what it was meant to find would not be found */
export const expectWholeAddress = (url: string): void => {
  if (!/%[89a-f]/i.test(url)) return;
  const wrong = url.match(/(?:%[89a-f][0-9a-f])+/gi)?.find((escapes) => !isText(escapes));
  if (wrong === undefined) return;
  throw new Problem(
    "malformed_request",
    `the address has ${wrong}, which is not UTF-8: write a letter such as ü as %C3%BC`,
  );
};

const isText = (escapes: string): boolean => {
  try {
    return decodeURIComponent(escapes) !== "";
  } catch {
    return false;
  }
};
