/** Throws unless the value of a command-line option is a positive integer. */
export const assertCount = (option: string, value: number): void => {
  if (!Number.isInteger(value) || value < 1)
    throw new RangeError(`${option} must be a positive integer, but got ${value}.`);
};
