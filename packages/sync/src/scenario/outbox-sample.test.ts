// A quick sample of the histories that `outbox-model.property.test.ts` describes.
import * as fc from "fast-check";
import { test } from "vitest";
import { THEMES, type ThemeName } from "../testing/outbox/actions.js";
import { checkHistory, histories } from "../testing/outbox/history.js";

test.for([...Object.keys(THEMES).entries()])(
  "history %i, about %s, satisfies the outbox's model",
  async ([seed, theme]) => {
    for (const history of await fc.sample(histories([theme as ThemeName]), { seed, numRuns: 1 }))
      await checkHistory(history);
  },
);
