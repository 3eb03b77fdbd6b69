import { setImmediate } from "node:timers/promises";
import v8 from "node:v8";
import vm from "node:vm";
import { parseCallerName } from "@concordat/config";
import { Calls, DEFAULT_LIMITS } from "@concordat/protocol";
import { expect, it } from "vitest";
import { dialWith } from "./dial-partner.js";

v8.setFlagsFromString("--expose-gc");
const gc = vm.runInNewContext("gc") as () => void;

it(
  "waiting for an offline outbound-only partner times out, even if the garbage collector runs in the meantime",
  async () => {
    const parsed = parseCallerName("laptop");
    if (!parsed.ok) throw new Error(parsed.reason);
    // A node never dials an outbound-only partner, so it needs neither certificates nor pacing.
    const dial = dialWith(undefined as never, new Calls(), undefined as never);

    const waiting = dial({ origin: parsed.origin } as never, new AbortController().signal);
    await setImmediate();
    gc();

    await expect(waiting).rejects.toMatchObject({ code: "timeout" });
  },
  3 * DEFAULT_LIMITS.handshakeTimeoutMs,
);
