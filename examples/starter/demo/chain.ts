// The addresses and directories of the demonstration. Set PORT to move all five ports.
const firstPort = Number(process.env.PORT ?? 8080);

export const ISSUER = `http://127.0.0.1:${firstPort}`;
export const OWNER_PORT = firstPort + 3;
export const OWNER_URL = `http://127.0.0.1:${OWNER_PORT}/`;
export const HEADQUARTERS = `repl://127.0.0.1:${firstPort + 4}`;
export const PAGE_DIRECTORIES = { till: "data/pages/till", owner: "data/pages/owner" };

export const TIME_ZONE = Intl.DateTimeFormat().resolvedOptions().timeZone;

export const SHOPS = [
  { code: "north", name: "North Street", cashiers: ["Ann", "Bob"], port: firstPort + 1 },
  { code: "south", name: "South Quay", cashiers: ["Cleo"], port: firstPort + 2 },
] as const;

export const TILLS = [
  { area: "north", code: "north-1", name: "Counter" },
  { area: "north", code: "north-2", name: "Window" },
  { area: "south", code: "south-1", name: "Counter" },
] as const;

export type Shop = (typeof SHOPS)[number];

export const tillUrlOf = ({ port }: Shop): string => `http://127.0.0.1:${port}/`;

export const settingsOf = (node: string) => ({
  issuer: ISSUER,
  audience: "till-sync",
  dataDirectory: `data/${node}`,
  backupDirectory: `data/backups/${node}`,
});
