import { readFileSync } from "node:fs";

/** One section of the manual. A procedure takes its commands from the section, so that the two cannot drift apart. */
export class ManualSection {
  constructor(
    private readonly page: string,
    private readonly heading: string,
  ) {}

  /**
   * Returns the arguments of the first printed `concordat` command that begins with `words`.
   *
   * @param values The replacements for the command's placeholders.
   */
  command(words: string, values: Readonly<Record<string, string>> = {}): string[] {
    const printed = this.#find(new RegExp(`(?<=concordat )${words}[^\`\\n]*`));
    return printed.split(" ").map((word) => values[word] ?? word);
  }

  /** Returns an option, after checking that the section prints it. */
  option(name: string): string {
    return this.#find(new RegExp(`${name}(?= )`));
  }

  /** Returns the contents of the first code block in the given language. */
  block(language: string): string {
    return this.#find(new RegExp(`(?<=\`\`\`${language}\\n)[^\`]+`));
  }

  #find(pattern: RegExp): string {
    const text = readFileSync(new URL(`../../../../../docs/${this.page}`, import.meta.url), "utf8");
    const section = text.split(/^## /m).find((part) => part.startsWith(`${this.heading}\n`));
    const [found] = pattern.exec(section ?? "") ?? [];
    if (found === undefined) throw new Error(`Nothing matches ${pattern} under "${this.heading}" in ${this.page}.`);
    return found;
  }
}
