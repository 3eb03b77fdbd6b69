export const freePort: () => Promise<number>;
export const isFree: (port: number) => Promise<boolean>;
