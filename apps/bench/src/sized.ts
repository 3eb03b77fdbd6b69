/** Whether the benchmarks only show that they work. The figures of such a run mean nothing. */
export const IS_TINY: boolean = process.env.CONCORDAT_BENCH_TINY === "1";

/** Returns the size of a measurement, or the smallest size that still runs all of its code. */
export const sized = <T>(full: T, tiny: T): T => (IS_TINY ? tiny : full);
