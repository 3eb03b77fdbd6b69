// The addresses and directories of the demonstration. Set PORT to move all four ports.
const firstPort = Number(process.env.PORT ?? 8080);

export const ISSUER = `http://127.0.0.1:${firstPort}`;
export const HEADQUARTERS = `repl://127.0.0.1:${firstPort + 3}`;
export const PAGE_DIRECTORY = "data/page";

export const SHOPS = [
  { code: "north", name: "North Street", cashiers: ["Ann", "Bob"], port: firstPort + 1 },
  { code: "south", name: "South Quay", cashiers: ["Cleo"], port: firstPort + 2 },
] as const;

export type Shop = (typeof SHOPS)[number];

/** Returns the address of a shop's till. To try a proxy, set NORTH_URL or SOUTH_URL to the proxy's address. */
export const tillUrlOf = ({ code, port }: Shop): string =>
  new URL(process.env[`${code.toUpperCase()}_URL`] ?? `http://127.0.0.1:${port}`).href;

export const directoriesOf = (node: string) => ({
  dataDirectory: `data/${node}`,
  backupDirectory: `data/backups/${node}`,
});
