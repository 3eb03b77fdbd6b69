import { describe } from "vitest";
import { LINK_SITUATIONS } from "./link-situations.js";
import { testRemedies } from "./test-remedies.js";

describe("remedies for problems with links", () => testRemedies(LINK_SITUATIONS));
