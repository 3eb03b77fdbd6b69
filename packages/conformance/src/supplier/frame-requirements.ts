import { expectType, message, TYPE } from "../message.js";
import { framed, joined } from "../message-pack.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import { expectRefused, withAsking } from "../trial.js";

const frames = requirementsOf("supplier", "2. Frames");

const PING = message(TYPE.ping);

export const frameRequirements: readonly Requirement[] = [
  frames("frames.pieces", "reads a frame that arrives byte by byte", (trial) =>
    withAsking(trial, async (asking) => {
      for (const byte of framed(PING)) await asking.connection.write(Uint8Array.of(byte));
      expectType(await asking.receive(), TYPE.pong, "a Ping sent byte by byte");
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
];
