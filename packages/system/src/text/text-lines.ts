import { TextError } from "@concordat/config";

/**
 * The lines of a text without their ends. All that end in one piece come at once, because waiting for each takes longer
 * than splitting.
 *
 * @throws TextError for a line with more than `charactersMax`, before all of it is in memory
 */
export async function* textLines(
  pieces: AsyncIterable<string>,
  charactersMax = Number.POSITIVE_INFINITY,
): AsyncGenerator<readonly string[]> {
  let number = 1;
  let rest = "";
  for await (const piece of pieces) {
    rest += piece;
    if (piece.includes("\n")) {
      const lines = rest.split("\n");
      rest = lines.pop() ?? "";
      number += lines.length;
      yield lines.map(withoutReturn);
    }
    if (rest.length > charactersMax)
      throw new TextError(
        `has more than ${Math.round(charactersMax / 2 ** 20)} MiB, more than an entry may have`,
        number,
        "keep large files elsewhere, and their names here",
      );
  }
  if (rest !== "") yield [withoutReturn(rest)];
}

const withoutReturn = (line: string): string => (line.endsWith("\r") ? line.slice(0, -1) : line);
