import { requirements } from "@concordat/conformance";
import { expect, it } from "vitest";
import { BREAKS, EXPECTED, failuresOfAll } from "../mistakes.js";

/** The requirements that use a mirror are left out, because most bugs that lose changes fail several of them. */
const SPECIFIC = requirements.map(({ id }) => id).filter((id) => !id.startsWith("mirror.") && id !== "cursor.chunks");

it("each simulated bug fails only the conformance requirements that it violates", async () => {
  expect(await failuresOfAll((wrong) => [...SPECIFIC, BREAKS[wrong]])).toEqual({
    ...EXPECTED,
    "waits-for-hello": ["hello.first", "frames.coalesced"],
    "claims-early": ["claims-at-end", "count", "digest", "end-cursor", "cursors"].map((id) => `consumer.${id}`),
  });
}, 600_000);
