import { expect, it } from "vitest";
import { REPOSITORY_FILES, textOfFile } from "../testing/repository-files.js";

/** Conversion factors from the units in the documentation to the units in the code (bytes and milliseconds). */
const UNITS: Readonly<Record<string, number>> = {
  KiB: 2 ** 10,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
  TiB: 2 ** 40,
  s: 1_000,
  seconds: 1_000,
  minutes: 60_000,
  hours: 3_600_000,
  days: 86_400_000,
};

/**
 * Matches a documented number that is tied to a constant by a comment right after it: `4 MiB<!-- = protocol/src/limits
 * entryBytesMax -->`. The comment contains a prefix of the file's path relative to `packages`, and the name of the
 * constant.
 */
const STATED_FIGURE = /(\d[\d,]*)(?:\s(\w+))?<!-- = (\S+ \w+) -->/g;

const pages = REPOSITORY_FILES.filter((file) => file.endsWith(".md") && textOfFile(file).includes("<!-- = "));

const sources = REPOSITORY_FILES.filter((file) => /^packages\/[^/]+\/src\/(?!.*(\.test\.|testing\/))/.test(file)).map(
  (file) => ({ file, text: textOfFile(file) }),
);

/** The value of a constant or a property that is written as a product, such as `4 * 1024` or `14 * DAY_MS`. */
const numberOf = (constant: string): number => {
  const [place = "", name = ""] = constant.split(" ");
  const beginning = place.includes("/") ? `packages/${place}` : `packages/${place}/`;
  const written = sources
    .filter(({ file }) => file.startsWith(beginning))
    .flatMap(({ text }) => [...text.matchAll(new RegExp(`\\b${name}(?: =|:) (\\d[\\d_ *<]*(?:DAY_MS)?)[,;]`, "g"))]);
  expect(written, `the one place of ${constant}`).toHaveLength(1);
  const factors = (written[0]?.[1] ?? "").replace("DAY_MS", "86400000").replace("<<", "* 2 **").split(" * ");
  return factors
    .map((factor) => factor.replaceAll("_", "").split(" ** ").map(Number))
    .reduce((product, [base = 0, exponent = 1]) => product * base ** exponent, 1);
};

it("finds the pages that state limits", () => {
  expect(pages.length).toBeGreaterThan(10);
});

it.each(pages)("the limits stated in %s match the code", (page) => {
  const text = textOfFile(page);
  const figures = [...text.matchAll(STATED_FIGURE)];
  expect(figures, "a figure before each comment").toHaveLength(text.split("<!-- = ").length - 1);
  for (const [, figure = "", unit = "", constant = ""] of figures) {
    const factor = (UNITS[unit] ?? 1) * (constant.endsWith("_MICROS") ? 1_000 : 1);
    expect.soft(Number(figure.replaceAll(",", "")) * factor, constant).toBe(numberOf(constant));
  }
});
