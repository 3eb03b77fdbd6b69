import { errorPageOf } from "@concordat/cli/testing";

/** Formats an error code, with a link if the error reference has a section for it. `errorsPage` is that page's path. */
export const linkedCode = (code: string, errorsPage: string): string =>
  errorPageOf(code) === undefined ? `\`${code}\`` : `[\`${code}\`](${errorsPage}#${code})`;
