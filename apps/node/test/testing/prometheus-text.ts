/** A metric family in Prometheus' text format, version 0.0.4. */
export interface MetricFamily {
  readonly name: string;
  readonly help: string;
  readonly type: "counter" | "gauge" | "histogram" | "summary" | "untyped";
  readonly samples: readonly MetricSample[];
}

export interface MetricSample {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

const HELP = /^# HELP ([a-zA-Z_:][a-zA-Z0-9_:]*) (.+)$/;
const TYPE = /^# TYPE ([a-zA-Z_:][a-zA-Z0-9_:]*) (counter|gauge|histogram|summary|untyped)$/;
const SAMPLE = /^([a-zA-Z_:][a-zA-Z0-9_:]*)(?:\{(.*)\})? (\S+)$/;
const LABEL = /([a-zA-Z_][a-zA-Z0-9_]*)="((?:[^"\\\n]|\\["\\n])*)"(?:,|$)/y;
const SUFFIXES = {
  counter: [""],
  gauge: [""],
  untyped: [""],
  histogram: ["_bucket", "_sum", "_count"],
  summary: ["", "_sum", "_count"],
};

/**
 * Parses the text format strictly. Each family must have HELP, TYPE and then its samples, without duplicates. Throws an
 * error that includes the invalid line.
 */
export const parsePrometheusText = (text: string): Map<string, MetricFamily> => {
  if (!text.endsWith("\n")) throw new Error("The last line has no line break.");
  const families = new Map<string, MetricFamily & { samples: MetricSample[] }>();
  const seen = new Set<string>();
  let help: RegExpExecArray | undefined;
  let current: (MetricFamily & { samples: MetricSample[] }) | undefined;
  for (const line of text.split("\n").filter((one) => one !== "")) {
    const wrong = (what: string): Error => new Error(`${what}: ${line}`);
    if (line.startsWith("# HELP ")) {
      help = HELP.exec(line) ?? undefined;
      if (help === undefined) throw wrong("Invalid HELP line");
      continue;
    }
    if (line.startsWith("# TYPE ")) {
      const [, name = "", type] = TYPE.exec(line) ?? [];
      if (help?.[1] !== name) throw wrong("TYPE without a matching HELP");
      if (families.has(name)) throw wrong("Duplicate metric family");
      current = { name, help: help[2] ?? "", type: type as MetricFamily["type"], samples: [] };
      families.set(name, current);
      continue;
    }
    const [, name = "", labels = "", value = ""] = SAMPLE.exec(line) ?? [];
    if (current === undefined) throw wrong("Sample before its TYPE line");
    const { name: family, type } = current;
    if (!SUFFIXES[type].some((suffix) => name === family + suffix)) throw wrong(`Sample does not belong to ${family}`);
    if (seen.has(`${name}{${labels}}`)) throw wrong("Duplicate sample");
    seen.add(`${name}{${labels}}`);
    current.samples.push({ name, labels: parseLabels(labels, wrong), value: parseValue(value, wrong) });
  }
  return families;
};

const parseLabels = (text: string, wrong: (what: string) => Error): Record<string, string> => {
  const labels: Record<string, string> = {};
  LABEL.lastIndex = 0;
  while (LABEL.lastIndex < text.length) {
    const match = LABEL.exec(text);
    if (match === null) throw wrong("Invalid labels");
    const [, name = "", value = ""] = match;
    if (name in labels) throw wrong("Duplicate label");
    labels[name] = value.replace(/\\(.)/g, (_, escaped) => (escaped === "n" ? "\n" : escaped));
  }
  return labels;
};

const parseValue = (text: string, wrong: (what: string) => Error): number => {
  // The mean lag of the event loop has no value if two scrapes follow each other before the next sample.
  if (text === "Nan") return Number.NaN;
  const value = { "+Inf": Number.POSITIVE_INFINITY, "-Inf": Number.NEGATIVE_INFINITY }[text] ?? Number(text);
  if (text === "" || Number.isNaN(value)) throw wrong("Value is not a number");
  return value;
};
