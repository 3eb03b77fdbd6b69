const MIB = 2 ** 20;

/** The largest young generation that Node.js chooses without an option, with a margin. */
const YOUNG_BYTES_MAX = 384 * MIB;

/** What a thread can find out about its heap. */
export interface HeapFacts {
  /** V8's `heap_size_limit`, which is the sum of the old and the young generation. */
  readonly reportedBytes: number;
  /** The options of Node.js, of which the last one wins. */
  readonly options: readonly string[];
  /** The memory of the machine, or the container's limit if that is lower. */
  readonly memoryBytes: number;
  /** The size of the young generation in a worker's resource limits. It is `undefined` on the main thread. */
  readonly workerYoungMib: number | undefined;
  readonly v8Major: number;
}

/**
 * Returns the size of V8's old generation, which holds the long-lived objects. V8 reports only the size of the whole
 * heap. The young generation can be almost half of that, so this function derives the split from how the heap was set.
 */
export const oldSpaceBytes = (facts: HeapFacts): number => {
  const { options, reportedBytes, workerYoungMib } = facts;
  const semiSpaceMib = optionValue(options, "max-semi-space-size");
  // The young generation has three semi-spaces, whose size V8 rounds up to a power of two.
  const youngBytes = (semiSpaceMib ? 3 * 2 ** Math.ceil(Math.log2(semiSpaceMib)) : (workerYoungMib ?? 0)) * MIB;
  const percentage = optionValue(options, "max-old-space-size-percentage");
  const oldMib = percentage
    ? Math.floor((facts.memoryBytes * percentage) / 100 / MIB)
    : optionValue(options, "max-old-space-size");
  // An application can change NODE_OPTIONS after its start, so an option counts only if it explains the reported size.
  const restBytes = reportedBytes - oldMib * MIB;
  if (oldMib > 0 && restBytes >= 0 && restBytes <= Math.max(youngBytes, YOUNG_BYTES_MAX)) return oldMib * MIB;
  return reportedBytes - (youngBytes > 0 && youngBytes < reportedBytes ? youngBytes : defaultYoungBytes(facts));
};

/** Returns the value of the last occurrence of a numeric option, or 0 if the option is absent. */
const optionValue = (options: readonly string[], name: string): number => {
  const pattern = new RegExp(`--${name}[= ]+"?([\\d.]+)`, "g");
  return Number([...options.join(" ").replaceAll("_", "-").matchAll(pattern)].at(-1)?.[1] ?? 0);
};

/** Returns the young generation's share of a heap that V8 has divided itself, as it does in a container. */
const defaultYoungBytes = ({ reportedBytes, v8Major }: HeapFacts): number => {
  if (reportedBytes <= 259 * MIB) return 3 * MIB;
  const [oldPerSemiSpace, semiSpaceMibMax] = v8Major >= 13 ? [32, 64] : [128, 16];
  return 3 * Math.min(reportedBytes / (oldPerSemiSpace + 3), semiSpaceMibMax * MIB);
};
