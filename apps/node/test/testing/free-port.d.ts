export declare const freePort: () => Promise<number>;
export declare const isFree: (port: number) => Promise<boolean>;
