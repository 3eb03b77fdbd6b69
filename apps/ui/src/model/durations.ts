/** A duration that can be selected in a form. Its value uses the command-line notation, such as `12h`. */
export interface DurationChoice {
  readonly value: string;
  readonly label: string;
}

const UNITS = [
  { letter: "d", name: "day", ms: 86_400_000 },
  { letter: "h", name: "hour", ms: 3_600_000 },
  { letter: "m", name: "minute", ms: 60_000 },
  { letter: "s", name: "second", ms: 1_000 },
] as const;

/** Converts a duration such as `12h` to milliseconds. Returns 0 for any other string. */
export const durationMs = (value: string): number => {
  const [, count, letter] = /^(\d+)([dhms])$/.exec(value) ?? [];
  return Number(count ?? 0) * (UNITS.find((unit) => unit.letter === letter)?.ms ?? 0);
};

/** Expresses a duration in the largest unit that divides it evenly. */
export const durationChoice = (ms: number): DurationChoice => {
  const unit = UNITS.find((one) => ms % one.ms === 0) ?? UNITS[3];
  const count = Math.round(ms / unit.ms);
  return { value: `${count}${unit.letter}`, label: `${count} ${unit.name}${count === 1 ? "" : "s"}` };
};

export const durationChoices = (...values: readonly string[]): readonly DurationChoice[] =>
  values.map((value) => durationChoice(durationMs(value)));

/** The value of the choice for "no limit". */
export const NEVER = "never";

/** The choices for how long a site may be offline before it is reported as silent. */
export const EXPECT_CHOICES: readonly DurationChoice[] = [
  { value: NEVER, label: "Never" },
  ...durationChoices("15m", "1h", "12h", "1d", "3d", "7d"),
];
