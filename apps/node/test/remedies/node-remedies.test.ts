import { describe } from "vitest";
import { NODE_SITUATIONS } from "./node-situations.js";
import { testRemedies } from "./test-remedies.js";

describe("remedies for problems with a node", () => testRemedies(NODE_SITUATIONS));
