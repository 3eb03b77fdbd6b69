import { setTimeout as sleep } from "node:timers/promises";
import { shortDeadlines } from "../testing/clock-shift.js";
import type { TestNode } from "../testing/node.js";
import type { RoutedMachine } from "./routed-machine.js";

/** Shortened timeouts, so that a test waits 6 seconds for a silent partner instead of 90. */
export const QUICK = shortDeadlines(15);

export interface Caller {
  readonly node: TestNode;
  readonly machine: RoutedMachine;
}

/**
 * The faults to inject into a node behind NAT or into one of its two partners. For a persistent fault, the function
 * returns another function that clears the fault.
 */
export const EVENTS = {
  "a node is dead": async (_: Caller, node: TestNode) => {
    await node.stop("SIGKILL");
    return () => node.start(QUICK);
  },
  "the router forgets its connections": async ({ machine }: Caller) => {
    for (const router of machine.routers) router.forget();
  },
  reboot: async ({ node }: Caller) => {
    await node.stop("SIGKILL");
    await node.start(QUICK);
  },
  cut: async ({ machine }: Caller) => {
    for (const router of machine.routers) router.cut();
  },
  "no network": async ({ machine }: Caller) => {
    for (const router of machine.routers) {
      router.change({ kind: "refusing" });
      router.cut();
    }
    await sleep(1_500);
    for (const router of machine.routers) router.change({ kind: "none" });
  },
  sleep: async ({ node }: Caller) => {
    node.process.signal("SIGSTOP");
    await sleep(2_500);
    node.process.signal("SIGCONT");
  },
} satisfies Record<string, (caller: Caller, node: TestNode) => Promise<(() => Promise<void>) | undefined | void>>;
