// The embedded shop's replica and sync route, which both of its servers use. In a drill, headquarters uses them too.
import { existsSync, readFileSync, rmSync } from "node:fs";
import { serve, sharedReplica } from "concordat";
import { createSync, jwtRights } from "concordat/http";

// Next.js changes the working directory.
const home = process.env.SHOP_HOME ?? process.cwd();
const pathOf = (name) => [home, name].join("/");
const [directory, invitation] = [pathOf("data"), pathOf("invitation")];
export const {
  backupEveryMs = 60_000,
  bridgeUrl,
  listener,
  login,
  port,
  replica,
  storageUrl,
} = JSON.parse(readFileSync(/* turbopackIgnore: true */ pathOf("settings.json"), "utf8"));

const logAt = (level) => (event, msg) =>
  process.stderr.write(`${JSON.stringify({ level, time: new Date(), event, msg })}\n`);

export const replicaOptions = {
  ...replica,
  directory,
  backup: { directory: `${home}.backups`, everyMs: backupEveryMs },
  log: { debug: () => undefined, info: logAt("info"), warn: logAt("warn"), error: logAt("error") },
  onOpen: async (db) => {
    const { members } = await serve(db, { ...listener, directory, memberFile: pathOf("shop.member") });
    if (!existsSync(/* turbopackIgnore: true */ invitation)) return;
    await members.join(readFileSync(/* turbopackIgnore: true */ invitation, "utf8"));
    rmSync(invitation);
  },
};

export const getDb = sharedReplica(replicaOptions);

export const createRoute = () =>
  createSync(getDb, { rightsOf: jwtRights({ ...login, directory, signal: getDb.stopping }) });
