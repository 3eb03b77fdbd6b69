export declare const writeReleasedStarter: (directory: string) => void;
