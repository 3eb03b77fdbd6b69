import * as fc from "fast-check";
import { beforeEach } from "vitest";
import { restartSeeds, restartSeedsOfCase } from "./node-seeds.js";

// Each test, and each case of a property, gets the same random values regardless of what ran before it in this process.
beforeEach(restartSeeds);
fc.installGlobalPlugin(fc.beforeEach(restartSeedsOfCase));
