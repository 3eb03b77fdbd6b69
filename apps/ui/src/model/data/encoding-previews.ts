/** The legacy encodings in which spreadsheets save a plain CSV file, with the most common encoding first. */
const ENCODINGS = [
  ["windows-1252", "Western Europe and the Americas"],
  ["macintosh", "Western Europe, saved on a Mac"],
  ["windows-1250", "Central Europe"],
  ["windows-1251", "Cyrillic"],
  ["windows-1257", "Baltic"],
  ["windows-1253", "Greek"],
  ["windows-1254", "Turkish"],
  ["windows-1255", "Hebrew"],
  ["windows-1256", "Arabic"],
  ["windows-874", "Thai"],
  ["shift_jis", "Japanese"],
  ["gbk", "Simplified Chinese"],
  ["big5", "Traditional Chinese"],
  ["euc-kr", "Korean"],
] as const;

export interface EncodingPreview {
  readonly encoding: string;
  readonly region: string;
  /** The first cells of the file that are not plain ASCII, as the encoding reads them. */
  readonly preview: string;
}

const SAMPLE_BYTES = 4_096;
const PREVIEW_CHARACTERS = 80;

/** Decodes a sample of a file with each encoding. An encoding in which the sample is invalid is left out. */
export const previewEncodings = (bytes: Uint8Array): readonly EncodingPreview[] => {
  const first = bytes.findIndex((byte) => byte >= 0x80);
  if (first < 0) return [];
  const sample = bytes.subarray(bytes.lastIndexOf(0x0a, first) + 1, first + SAMPLE_BYTES);
  return ENCODINGS.flatMap(([encoding, region]) => {
    // As a stream, so that a character that the end of the sample truncates is not invalid.
    const text = new TextDecoder(encoding).decode(sample, { stream: true });
    const cells = new Set(text.split(/[,;\t\r\n"]/).filter((cell) => /[^\0-\x7f]/.test(cell)));
    const preview = [...cells].join(", ").slice(0, PREVIEW_CHARACTERS);
    return text.includes("\ufffd") ? [] : { encoding, region, preview };
  });
};
