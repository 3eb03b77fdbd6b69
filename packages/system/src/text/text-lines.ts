import { TextError } from "@concordat/config";

/**
 * Splits a stream of text into lines, without their line endings. All lines that end in the same chunk are yielded
 * together, because awaiting each line separately is slower than splitting.
 *
 * @throws TextError if a line is longer than `charactersMax`, before the whole line is in memory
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
