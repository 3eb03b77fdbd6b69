/** Returns the CPU time that all threads of this process have used, in milliseconds. */
export const processorMs = (): number => {
  const { system, user } = process.cpuUsage();
  return (system + user) / 1_000;
};
