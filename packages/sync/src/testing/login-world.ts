import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Clock } from "@concordat/replica";
import { onAbort } from "@concordat/replica/portable";
import { expect, onTestFinished } from "vitest";
import { TestIssuer } from "../../../../scripts/testing/test-issuer.js";
import { Login, type LoginRules } from "../login/login.js";
import type { Refusal } from "../login/refusal.js";

export const HOUR_MS = 3_600_000;

export const CLERK = { claim: "scope", match: "shop_*", writes: ["shop-{match}"], kinds: ["task"] };

export const requestWith = (token: string, scheme = "Bearer"): Request =>
  new Request("http://localhost/sync", { headers: { authorization: `${scheme} ${token}` } });

/** A clock that advances only when the test says so. */
class DrivenClock implements Clock {
  trueMs = 1_800_000_000_000;
  /** How far the wall clock is ahead of the true time. */
  errorMs = 0;
  readonly #timers = new Set<{ readonly ms: number; readonly dueMs: number; readonly end: () => void }>();

  wallMicros = (): number => (this.trueMs + this.errorMs) * 1_000;
  monotonicMs = (): number => this.trueMs - 1e12;

  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        this.#timers.delete(timer);
        resolve();
      };
      const timer = { ms, dueMs: this.trueMs + ms, end };
      this.#timers.add(timer);
      if (signal) onAbort(signal, end);
    });
  }

  countSleeps(ms: number): number {
    return [...this.#timers].filter((timer) => timer.ms === ms).length;
  }

  advance(ms: number): void {
    this.trueMs += ms;
    for (const { dueMs, end } of [...this.#timers]) if (dueMs <= this.trueMs) end();
  }
}

/** Starts an issuer and a `Login` that has fetched the issuer's keys. */
export const loginWorld = async (given: Partial<LoginRules> = {}) => {
  const [issuer, clock, warnings] = [await TestIssuer.start(), new DrivenClock(), [] as string[]];
  issuer.nowMs = () => clock.trueMs;
  const directory = await mkdtemp(join(tmpdir(), "concordat-login-"));
  const settings = { issuer: issuer.url, audience: "till", rights: { CLERK }, ...given };
  let running = new AbortController();
  onTestFinished(async () => {
    running.abort();
    await rm(directory, { recursive: true, maxRetries: 3 });
  });
  const start = (changes: Partial<LoginRules> = {}): Login => {
    running.abort();
    running = new AbortController();
    const onWarning = (message: string) => warnings.push(message);
    return new Login({ ...settings, ...changes }, { clock, directory, onWarning, signal: running.signal });
  };
  const world = {
    clock,
    directory,
    issuer,
    settings,
    warnings,
    login: start(),
    restart: (changes?: Partial<LoginRules>): void => {
      world.login = start(changes);
    },
    /** Advances the clock, and waits until the next attempt has been scheduled. */
    pass: async (ms: number): Promise<void> => {
      clock.advance(ms);
      await expect.poll(() => clock.countSleeps(10_000) + clock.countSleeps(600_000), { interval: 2 }).toBe(1);
    },
    /** Returns "ok", or the status and the reason of the refusal. */
    judge: (token: string | Request): Promise<string> =>
      world.login.rightsOf(typeof token === "string" ? requestWith(token) : token).then(
        () => "ok",
        ({ reason, status }: Refusal) => `${status} ${reason}`,
      ),
  };
  await world.pass(0);
  return world;
};
