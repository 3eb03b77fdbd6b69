/**
 * Replaces the generated parts of a hand-written page. Each part is delimited by the comments
 * `<!-- generated: NAME -->` and `<!-- end -->`.
 */
export const withGeneratedTables = (page: string, tables: Readonly<Record<string, readonly string[]>>): string =>
  Object.entries(tables).reduce((text, [name, lines]) => {
    const part = new RegExp(`(<!-- generated: ${name} -->\n).*?(<!-- end -->)`, "s");
    if (!part.test(text)) throw new Error(`The page has no comment <!-- generated: ${name} -->.`);
    return text.replace(part, (_, start: string, end: string) => `${start}\n${lines.join("\n")}\n\n${end}`);
  }, page);
