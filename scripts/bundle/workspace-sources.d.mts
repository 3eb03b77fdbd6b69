import type { Plugin } from "esbuild";

export const sourceAliases: { readonly find: RegExp; readonly replacement: string }[];
export const workspaceSources: Plugin;
