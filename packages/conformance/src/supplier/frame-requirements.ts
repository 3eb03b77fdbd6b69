import { expectType, FEATURE, helloMessage, message, readReceived, TYPE } from "../message.js";
import { framed, joined } from "../message-pack.js";
import { EMPTY_REPORT, receiveSkippingReports } from "../progress-report.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import { expectRefused, withAsking, withConnection } from "../trial.js";
import { NotTested } from "../violation.js";

const frames = requirementsOf("supplier", "2. Frames");
const progress = requirementsOf("supplier", "13.12 Progress reports");

const PING = message(TYPE.ping);

export const frameRequirements: readonly Requirement[] = [
  frames("frames.coalesced", "reads two frames that arrive together", async (trial) => {
    const { runner } = trial;
    if (runner.wire.caller === "peer") throw new NotTested("an outbound-only node never receives two frames together");
    await withConnection(trial, {}, async (connection) => {
      const { server, domain = runner.uuid() } = runner;
      await runner.receive(connection, "Hello");
      const hello = helloMessage({ server, domain, clockMicros: runner.now() });
      await connection.write(joined([framed(hello), framed(PING)]));
      const what = "Hello and Ping in one write";
      const reply = await runner.receive(connection, `Pong after ${what}`);
      expectType(reply && readReceived(reply), TYPE.pong, what);
    });
  }),
  frames("frames.pieces", "reads a frame that arrives byte by byte", (trial) =>
    withAsking(trial, async (asking) => {
      for (const byte of framed(PING)) await asking.connection.write(Uint8Array.of(byte));
      expectType(await asking.receive("Pong"), TYPE.pong, "a Ping sent byte by byte");
    }),
  ),
  frames("frames.empty", "rejects a frame of length 0 with `frame`", (trial) =>
    expectRefused(trial, framed(new Uint8Array()), "a frame of length 0", "frame"),
  ),
  frames(
    "frames.too-large",
    "rejects an oversized frame with `frame_too_large` as soon as it has read the header",
    async (trial) => {
      await withAsking(trial, async (asking) => {
        await asking.connection.write(framed(new Uint8Array(), asking.hello.requestFrameBytesMax + 1));
        await asking.expectRefusal("a frame one byte over the limit", "frame_too_large");
      });
      await expectRefused(trial, framed(new Uint8Array(), 0xffff_ffff), "a frame of 4 GiB", "frame_too_large");
    },
  ),
  frames("frames.left-over", "rejects trailing bytes after a message with `frame`", (trial) =>
    expectRefused(trial, framed(joined([PING, Uint8Array.of(0xc0)])), "a byte after a message", "frame"),
  ),
  progress("frames.progress", "accepts progress reports between requests if both sides announce `progress`", (trial) =>
    withAsking(
      trial,
      async ({ connection, hello }) => {
        if (!hello.features.includes(FEATURE.progress))
          throw new NotTested("the peer does not announce the progress feature");
        for (const what of ["a Ping before a progress report", "a Ping after a progress report"]) {
          await connection.write(joined([framed(PING), framed(EMPTY_REPORT)]));
          const reply = await trial.runner.supplierTimeouts.waitFor("Pong", receiveSkippingReports(connection));
          expectType(reply && readReceived(reply), TYPE.pong, what);
        }
      },
      { features: [FEATURE.progress] },
    ),
  ),
];
