import { TextError } from "@concordat/config";

/**
 * Splits a stream of text into lines, without their line endings. All lines that end in the same chunk are yielded
 * together, because awaiting each line separately is slower than splitting.
 *
 * @throws TextError if a line is longer than `charactersMax`, before the whole line is in memory
 * @internal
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
        `is larger than ${Math.round(charactersMax / 2 ** 20)} MiB, which exceeds the size limit for an entry`,
        number,
        "Store large files elsewhere, and put only their names in the entries.",
      );
  }
  if (rest !== "") yield [withoutReturn(rest)];
}

const withoutReturn = (line: string): string => (line.endsWith("\r") ? line.slice(0, -1) : line);
