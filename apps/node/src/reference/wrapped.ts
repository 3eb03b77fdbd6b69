const COLUMNS_MAX = 120;

/** Wraps a paragraph to the width of the hand-written pages, without breaking inline code. */
export const wrapped = (paragraph: string): string[] => {
  const lines: string[] = [];
  for (const [word] of paragraph.matchAll(/(?:`[^`]*`|\S)+/g)) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + word.length < COLUMNS_MAX) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
};
