/**
 * Thrown when bytes cannot be decoded as text. Invalid characters are never silently replaced. The message has no
 * subject ("is not valid UTF-8"), so that the caller can prefix it with the name of the input.
 */
export class TextError extends Error {
  override readonly name = "TextError";

  constructor(
    message: string,
    /** The line that contains the invalid bytes, starting at 1. */
    readonly line: number,
    readonly remedy: string,
    /** The likely encodings, each with a sample word from the input as decoded in that encoding. */
    readonly readings: readonly (readonly [encoding: string, word: string])[] = [],
  ) {
    super(message);
  }
}

/** The encodings that can be detected automatically. Any other encoding must be specified by the user. */
export type ShownEncoding = "utf-8" | "utf-16le" | "utf-16be";

/**
 * Returns the encoding that the byte order mark indicates, or UTF-8 if there is no byte order mark.
 *
 * @internal
 */
export const shownEncoding = ([first, second]: Uint8Array): ShownEncoding => {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
};

/**
 * Decodes UTF-8, or UTF-16 with a byte order mark, and strips the byte order mark. Use this function for all external
 * text, such as files, pipes and request bodies.
 *
 * @throws TextError for the first line that is in another encoding or contains a NUL byte.
 *
 * @internal
 */
export const strictText = (bytes: Uint8Array): string => {
  const encoding = shownEncoding(bytes);
  return decoded(bytes, encoding, 0, () => new TextDecoder(encoding, { fatal: true }).decode(bytes));
};

/**
 * Decodes a stream of chunks in the given encoding, as strictly as `strictText`. If the encoding is a single-byte code
 * page, UTF-8 lines that contain only characters of that code page are still decoded as UTF-8, because people
 * concatenate files from different applications.
 *
 * @internal
 */
export async function* strictTexts(chunks: AsyncIterable<Uint8Array>, encoding: string): AsyncGenerator<string> {
  const decoder = new TextDecoder(encoding, { fatal: true });
  const page = codePageOf(encoding);
  let linesBefore = 0;
  for await (const bytes of page ? endingInAscii(chunks) : chunks) {
    const text = decoded(bytes, decoder.encoding, linesBefore, () =>
      page ? joinedText(bytes, page) : decoder.decode(bytes, { stream: true }),
    );
    yield text;
    for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) linesBefore += 1;
  }
  yield decoded(new Uint8Array(0), decoder.encoding, linesBefore, () => decoder.decode());
}

/** Returns the characters for the bytes 128 to 255, or `undefined` if `encoding` is not a single-byte code page. */
const codePageOf = (encoding: string): string | undefined => {
  const decoder = new TextDecoder(encoding);
  const letters = decoder.decode(Uint8Array.from({ length: 128 }, (_, index) => 128 + index));
  if (letters.length !== 128 || /^\ufffd+$/.test(letters)) return undefined;
  // Many Node.js versions decode windows-1252 as Latin-1: https://github.com/nodejs/node/issues/60888
  return decoder.encoding === "windows-1252" ? WINDOWS_1252 + letters.slice(WINDOWS_1252.length) : letters;
};

const WINDOWS_1252 = "€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ";

/**
 * Regroups the input so that each chunk ends with an ASCII byte. This ensures that no UTF-8 character is split across
 * chunks.
 */
async function* endingInAscii(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let rest: Uint8Array = new Uint8Array(0);
  for await (const chunk of chunks) {
    const end = chunk.findLastIndex((byte) => byte < 128) + 1;
    if (end > 0) yield Buffer.concat([rest, chunk.subarray(0, end)]);
    rest = end > 0 ? chunk.slice(end) : Buffer.concat([rest, chunk]);
  }
  yield rest;
}

/**
 * Decodes a line as UTF-8 if the result contains only characters from the code page. Otherwise decodes the line with
 * the code page. Checking the characters is necessary for text such as "NESTLÉ®", whose last two bytes also happen to
 * be valid UTF-8.
 */
const joinedText = (bytes: Uint8Array, page: string): string =>
  latin1Of(bytes).replace(/[^\r\n]+/g, (line) => {
    if (!/[\x80-\xff]/.test(line)) return line;
    const text = new TextDecoder().decode(Buffer.from(line, "latin1"));
    if ([...text].every((letter) => letter < "\x80" || page.includes(letter))) return text;
    const own = inCodePage(line, page);
    if (own.includes("\ufffd")) throw new TypeError("The input contains a byte that the code page does not define.");
    return own;
  });

const latin1Of = (bytes: Uint8Array): string => Buffer.from(bytes).toString("latin1");

const inCodePage = (latin1: string, page: string): string =>
  latin1.replace(/[\x80-\xff]/g, (byte) => page.charAt(byte.charCodeAt(0) - 128));

const decoded = (bytes: Uint8Array, encoding: string, linesBefore: number, decode: () => string): string => {
  let text: string;
  try {
    text = decode();
  } catch {
    throw foreignText(bytes, encoding, linesBefore);
  }
  const zero = text.indexOf("\0");
  if (zero >= 0) throw zeroByte(linesBefore + text.slice(0, zero).split("\n").length, bytes);
  return text;
};

/**
 * Returns whether a string contains U+FFFD, which Node.js substitutes for invalid bytes in command-line arguments.
 *
 * @internal
 */
export const isDamagedText = (text: string): boolean => text.includes("\ufffd");

const NEWLINE = 0x0a;

/** Creates the error for bytes that are not valid in `encoding`. */
const foreignText = (bytes: Uint8Array, encoding: string, linesBefore: number): TextError => {
  const name = encoding.toUpperCase();
  // The first bytes may complete a character that began in the previous chunk.
  const begun = linesBefore === 0 ? 0 : bytes.findIndex((byte) => byte >> 6 !== 2);
  const lines = encoding === "utf-8" ? foreignLines(bytes.subarray(begun)) : [];
  const [first] = lines;
  if (first === undefined) {
    return new TextError(`is not valid ${name}`, linesBefore + 1, "Save the text as UTF-8.");
  }
  // Use the line that best distinguishes the encodings. Many code pages use the same byte for é, but few use the same
  // byte for ř.
  const [readings] = lines.map((line) => possibleReadings(line.bytes)).sort((one, other) => other.length - one.length);
  return new TextError("is not valid UTF-8", linesBefore + first.number, "Save the text as UTF-8.", readings);
};

const zeroByte = (line: number, bytes: Uint8Array): TextError => {
  const zeros = [0, 1].map((from) => bytes.filter((byte, index) => index % 2 === from && byte === 0).length);
  // For most languages, every other byte of UTF-16 text is zero.
  const encoding = ["UTF-16BE", "UTF-16LE"][zeros.findIndex((count) => count > bytes.length / 4)];
  return encoding
    ? new TextError(`is probably ${encoding} without a byte order mark`, line, "Save the text as UTF-8.", [
        [encoding, ""],
      ])
    : new TextError(
        "contains a NUL byte",
        line,
        "Remove the NUL bytes. On Linux or macOS, run: tr -d '\\000' < FILE > NEW",
      );
};

interface ForeignLine {
  readonly number: number;
  readonly bytes: Uint8Array;
}

const FOREIGN_LINES_MAX = 50;

/** Returns the first lines that are not valid UTF-8, up to `FOREIGN_LINES_MAX`. */
const foreignLines = (bytes: Uint8Array): readonly ForeignLine[] => {
  const decoder = new TextDecoder("utf-8", { fatal: true });
  const lines: ForeignLine[] = [];
  for (let [from, number] = [0, 1]; from < bytes.length && lines.length < FOREIGN_LINES_MAX; number += 1) {
    const newline = bytes.indexOf(NEWLINE, from);
    const line = bytes.subarray(from, newline < 0 ? undefined : newline);
    try {
      decoder.decode(line);
    } catch {
      lines.push({ number, bytes: line });
    }
    if (newline < 0) break;
    from = newline + 1;
  }
  return lines;
};

/** The European Windows code pages, and the classic Mac OS code page. */
const CODE_PAGES = [
  "windows-1252",
  "windows-1250",
  "windows-1251",
  "windows-1253",
  "windows-1254",
  "windows-1257",
  "macintosh",
];
/** The double-byte encodings for Japanese, Chinese and Korean. */
const WIDE_ENCODINGS = ["shift_jis", "gbk", "euc-kr", "big5"];

/**
 * Decodes the first non-ASCII word of a line in each candidate encoding, and returns the distinct plausible results.
 */
const possibleReadings = (line: Uint8Array): readonly (readonly [encoding: string, word: string])[] => {
  const words = new Map<string, string>();
  for (const encoding of [...CODE_PAGES, ...WIDE_ENCODINGS]) {
    const page = CODE_PAGES.includes(encoding) ? (codePageOf(encoding) ?? "") : undefined;
    const text = page === undefined ? new TextDecoder(encoding).decode(line) : inCodePage(latin1Of(line), page);
    const [word] = /[^\s;,|"]*[^\p{ASCII}][^\s;,|"]*/u.exec(text) ?? [];
    if (word && isWord(word) && !words.has(word)) words.set(word, encoding);
  }
  return [...words].map(([word, encoding]) => [encoding, word]);
};

/**
 * Returns whether a decoded word is plausible. Its letters must all be from one script, with no symbol such as ¼
 * between them.
 */
const isWord = (word: string): boolean =>
  !/\p{L}[^\p{L}\p{M}\p{ASCII}’‘–·]+\p{L}|[\p{C}\ufffd]/u.test(word) &&
  [/\p{Script=Latin}/u, /\p{Script=Cyrillic}/u, /\p{Script=Greek}/u, /[\u3000-\uffef]/].filter((script) =>
    script.test(word),
  ).length < 2;
