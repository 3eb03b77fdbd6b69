import { expect, it } from "vitest";
import { SESSION_AGE_MAX_MS, SESSION_IDLE_MAX_MS, TOKEN_AGE_MAX_MS, UiSession, UiSessions } from "./ui-session.js";

const numberedSecrets = (): (() => string) => {
  let count = 0;
  return () => {
    count += 1;
    return `secret ${count}`;
  };
};

const startedSession = (): UiSession => new UiSession({ randomSecret: numberedSecrets(), startedAtMs: 0 });

it("exchanges the token for a secret once, and accepts only that secret", () => {
  const session = startedSession();
  expect(session.accepts("secret 2", 0)).toBe(false);
  expect(session.exchange("secret 2", 0)).toBeUndefined();
  const secret = session.exchange(session.token, 1);
  expect(secret).toBe("secret 2");
  expect(session.exchange(session.token, 2)).toBeUndefined();
  expect(session.accepts("secret 2", 3)).toBe(true);
  expect(session.accepts(session.token, 3)).toBe(false);
  expect(session.accepts("", 3)).toBe(false);
});

it("rejects an expired link token", () => {
  expect(startedSession().exchange("secret 1", TOKEN_AGE_MAX_MS)).toBe("secret 2");
  expect(startedSession().exchange("secret 1", TOKEN_AGE_MAX_MS + 1)).toBeUndefined();
});

it("permanently ends a session that has been idle too long", () => {
  const session = startedSession();
  session.exchange(session.token, 0);
  expect(session.accepts("secret 2", SESSION_IDLE_MAX_MS)).toBe(true);
  expect(session.accepts("secret 2", 2 * SESSION_IDLE_MAX_MS)).toBe(true);
  expect(session.accepts("secret 2", 3 * SESSION_IDLE_MAX_MS + 1)).toBe(false);
  expect(session.accepts("secret 2", 3 * SESSION_IDLE_MAX_MS + 2)).toBe(false);
});

it("ends a session after 12 hours, even with constant requests", () => {
  const session = startedSession();
  session.exchange(session.token, 0);
  for (let nowMs = 0; nowMs <= SESSION_AGE_MAX_MS; nowMs += SESSION_IDLE_MAX_MS) {
    expect(session.accepts("secret 2", nowMs)).toBe(true);
  }
  expect(session.accepts("secret 2", SESSION_AGE_MAX_MS + 1)).toBe(false);
});

it("creates a separate session for each link", () => {
  const sessions = new UiSessions(numberedSecrets());
  const [first, second] = [sessions.newLink(0), sessions.newLink(TOKEN_AGE_MAX_MS + 1)];
  expect(sessions.exchange(first, TOKEN_AGE_MAX_MS + 1)).toBeUndefined();
  const secret = sessions.exchange(second, TOKEN_AGE_MAX_MS + 2) ?? "";
  expect([sessions.accepts(secret, TOKEN_AGE_MAX_MS + 3), sessions.accepts(first, 0)]).toEqual([true, false]);
  expect(sessions.exchange(second, TOKEN_AGE_MAX_MS + 3)).toBeUndefined();
});
