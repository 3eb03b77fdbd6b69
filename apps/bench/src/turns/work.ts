/** One operation in a measured process. */
export interface Work {
  /** Prepares the next `count` calls. Its time is not measured. */
  prepare?(count: number): Promise<unknown>;
  run(count: number): Promise<unknown>;
}

/** Returns the work of calling `call` with the numbers from 1 upwards. */
export const numbered = (call: (number: number) => unknown): Work => {
  let number = 0;
  return {
    run: async (count) => {
      for (let left = count; left > 0; left -= 1) {
        number += 1;
        await call(number);
      }
    },
  };
};

/** Throws if an operation has not done its work, because its time would then mean nothing. */
export const expectResult = (isRight: unknown, operation: string): void => {
  if (!isRight) throw new Error(`The operation "${operation}" returned a wrong result.`);
};
