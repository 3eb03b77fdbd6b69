import { SERVERS } from "./arbitrary-entry.js";

type Random = (bound: number) => number;

/** Timestamps that are close together or at the boundaries between integer encodings. */
const TIMES = [
  1,
  2,
  3,
  127,
  128,
  255,
  256,
  65_535,
  65_536,
  2 ** 32 - 1,
  2 ** 32,
  2 ** 52,
  2 ** 52 + 1,
  2 ** 53 - 1,
  2 ** 53,
];

/** Valid UTF-8 strings. The invalid byte sequences follow in `BROKEN`. */
const TEXTS = ["", "a", "ab", "b", "é", "𐀀", "\uD7FF", "\uE000", "\u{10FFFF}", "x".repeat(31), "x".repeat(32)].map(
  (text) => [...Buffer.from(text)],
);
const BROKEN = [
  "80",
  "c0af",
  "c1bf",
  "c2",
  "e0809f",
  "e09f80",
  "eda080",
  "ef80",
  "f08fbfbf",
  "f4908080",
  "f5808080",
  "ff",
];
const BROKEN_TEXTS = BROKEN.map((hex) => [...Buffer.from(`61${hex}`, "hex")]);

/** Valid and invalid scalar items, mostly at the boundaries of their encodings. */
const SCALARS = [
  ...["00", "7f", "cc7f", "cc80", "ccff", "cd00ff", "cd0100", "ce0000ffff", "ce00010000", "cf00000000ffffffff"],
  ...["cf0000000100000000", "cfffffffffffffffff", "e0", "ff", "d0df", "d0e0", "d000", "d1ff7f", "d1ff80", "d17fff"],
  ...["d2ffff7fff", "d2ffff8000", "d27fffffff", "d3ffffffff7fffffff", "d3ffffffff80000000", "d37fffffffffffffff"],
  ...["cb3ff8000000000000", "cb3ff0000000000000", "cb8000000000000000", "cb7ff0000000000000", "cb7ff8000000000000"],
  ...["cb4340000000000000", "cb433fffffffffffff", "cbc340000000000000", "cbc33fffffffffffff", "ca3fc00000", "c0", "c1"],
  ...["c2", "c3", "c400", "c40107", "c50001aa", "c7010a00", "d40a00", "c1"],
].map((hex) => [...Buffer.from(hex, "hex")]);

/** Returns the record of a live entry with registers, which often contains a small error. */
export const nearlyPlainRecord = (random: Random): Uint8Array => {
  const isRare = (): boolean => random(25) === 0;
  const oneOf = <T>(items: readonly T[]): T => items[random(items.length)] as T;

  const numbered = (value: number, tokens: readonly number[], power: number): number[] => {
    const bytes = [...Buffer.from(value.toString(16).padStart(16, "0"), "hex")].slice(-(2 ** power));
    return [tokens[power] as number, ...bytes];
  };
  const integer = (value: number): number[] => {
    if (value < 0x80 && !isRare()) return [value];
    const power = [0x100, 0x1_0000, 2 ** 32].filter((least) => value >= least).length;
    return numbered(value, [0xcc, 0xcd, 0xce, 0xcf], isRare() ? Math.min(3, power + 1) : power);
  };
  const text = (bytes: readonly number[]): number[] => {
    const length = isRare() ? bytes.length + 1 : bytes.length;
    if (length < 32 && !isRare()) return [0xa0 + length, ...bytes];
    return [...numbered(length, [0xd9, 0xda, 0xdb], isRare() ? 1 : 0), ...bytes];
  };
  const someText = (): number[] => text(oneOf(isRare() ? BROKEN_TEXTS : TEXTS));
  const changeId = (): number[] => [0x92, ...integer(random(isRare() ? 6 : SERVERS.length)), ...integer(oneOf(TIMES))];
  const several = (opening: number, countMax: number, item: () => number[]): number[] => {
    const items = Array.from({ length: random(countMax + 1) }, item);
    return [opening + (isRare() ? random(16) : items.length), ...items.flat()];
  };
  const value = (depth: number): number[] => {
    if (random(3) === 0) return oneOf(SCALARS);
    if (depth < 3 && random(4) === 0) return several(0x90, 3, () => value(depth + 1));
    if (depth < 3 && random(4) === 0) return several(0x80, 3, () => [...someText(), ...value(depth + 1)]);
    return someText();
  };
  const register = (): number[] => {
    const context = random(3) === 0 ? several(0x90, 3, changeId) : [];
    return [
      0x81,
      ...text([...Buffer.from("register")]),
      context.length ? 0x93 : 0x92,
      ...changeId(),
      ...value(0),
      ...context,
    ];
  };

  const uuid = [0xc4, 16, ...Array.from({ length: 16 }, () => random(256))];
  const attributes = several(0x80, 3, () => [...someText(), ...register()]);
  return Uint8Array.from([0x94, ...uuid, ...changeId(), 0xc0, ...attributes, ...(isRare() ? [0] : [])]);
};
