import v8 from "node:v8";
import { onTestFinished, vi } from "vitest";

/** Makes this process report the smallest supported heap until the test ends. A transaction may then hold 128 MiB. */
export const imitateSmallHeap = (): void => {
  const statistics = { ...v8.getHeapStatistics(), heap_size_limit: 259 * 2 ** 20 };
  const spy = vi.spyOn(v8, "getHeapStatistics").mockReturnValue(statistics);
  onTestFinished(() => spy.mockRestore());
};
