import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { freeOrigin, startInviter } from "./runtime.mjs";

/** Runs `application.mjs` on `runtime`. It joins a Linux node, is killed, and continues after a restart. */
export const testLibrary = async (runtime, linux, name) => {
  copyFileSync(new URL("application.mjs", import.meta.url), join(runtime.directory, "application.mjs"));
  const { inviter, token } = await startInviter(linux, name);
  const origin = await freeOrigin();

  const first = runtime.start("application.mjs", origin, token);
  await first.printed(/^written$/m);
  await inviter.receives("from the application");
  await first.kill();
  await inviter.put("during the outage");

  const second = runtime.start("application.mjs", origin);
  await second.printed(/^written$/m);
  await inviter.receives("after the restore");
  await inviter.put("done");
  await second.ended();
};
