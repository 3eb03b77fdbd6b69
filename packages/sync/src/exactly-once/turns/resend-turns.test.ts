import type { Clock } from "@concordat/replica";
import { expect, test } from "vitest";
import { LAST_TURN, type Place, ResendTurns, type Round } from "./resend-turns.js";

const [RETRY_SECONDS, DEADLINE_SECONDS] = [15, 300];
const HONEST = { by: "honest", user: "honest" };
const HONEST_TURN = 100;

interface Line {
  /** The time since the first wait. */
  readonly seconds: number;
  /** Puts a client that has just been active into the line, by default before the honest client. */
  claim(user: string, changes?: Partial<Place>): void;
}

/** Lets the other clients act around each retry of an honest client, and returns when that client gets its turn. */
const secondsUntilTurn = (beforeRetry: (line: Line) => void, afterRetry?: (line: Line) => void): number => {
  let seconds = 0;
  const clock = { wallMicros: () => seconds * 1_000_000 } as Clock;
  const turns = new ResendTurns(clock);
  const round: Round = { number: 1, startMicros: 0, delayMicrosByUser: new Map() };
  const claim: Line["claim"] = (user, changes) => {
    const state = {
      transactionMicros: 1,
      uploadMicros: LAST_TURN,
      activeMicros: clock.wallMicros(),
      awaitsAbsent: false,
    };
    turns.put({ by: user, user, round, ...state, ...changes });
  };
  for (; seconds < 7_200; seconds += RETRY_SECONDS) {
    claim(HONEST.user, { transactionMicros: HONEST_TURN });
    beforeRetry({ seconds, claim });
    if (!turns.findBlocker(HONEST, round, HONEST_TURN)) break;
    afterRetry?.({ seconds, claim });
  }
  return seconds;
};

test("a client that gives up its turn between the retries of another delays it only until the deadline", () => {
  const seconds = secondsUntilTurn(
    ({ claim }) => claim("liar"),
    ({ claim }) => claim("liar", { transactionMicros: LAST_TURN }),
  );
  expect(seconds).toBe(DEADLINE_SECONDS);
});

test("a client that has waited for an absent client has one minute after the deadline, even if it keeps writing", () => {
  const seconds = secondsUntilTurn((line) => line.claim("liar", { awaitsAbsent: line.seconds <= DEADLINE_SECONDS }));
  expect(seconds).toBe(DEADLINE_SECONDS + 60);
});

test("a client that claims its turn just before the deadline has one minute after it", () => {
  const seconds = secondsUntilTurn((line) => line.claim(line.seconds < DEADLINE_SECONDS ? "slow" : "liar"));
  // The slow client leaves during that minute.
  expect(seconds).toBeLessThanOrEqual(DEADLINE_SECONDS + 120);
});

test("an upload that has waited for an absent client keeps its turn until its client has retried", () => {
  const seconds = secondsUntilTurn(({ claim }) =>
    claim("camera", { transactionMicros: LAST_TURN, uploadMicros: 1, awaitsAbsent: true }),
  );
  expect(seconds).toBe(DEADLINE_SECONDS + 180);
});

test("any number of users delay a client for at most half an hour", () => {
  expect(secondsUntilTurn(({ claim, seconds }) => claim(`liar ${seconds}`))).toBe(1_800);
});

test("a client keeps its turn while it waits for an earlier upload of the client behind it", () => {
  const seconds = secondsUntilTurn(({ claim, seconds }) => {
    const uploadMicros = seconds < DEADLINE_SECONDS + 120 ? 1 : LAST_TURN;
    claim(HONEST.user, { transactionMicros: HONEST_TURN, uploadMicros });
    claim("behind the upload", { transactionMicros: uploadMicros === LAST_TURN ? LAST_TURN : 2 });
  });
  expect(seconds).toBe(DEADLINE_SECONDS + 120);
});
