import { describe } from "vitest";
import { MEMBER_SITUATIONS } from "./member-situations.js";
import { testRemedies } from "./test-remedies.js";

describe("remedies for problems with members", () => testRemedies(MEMBER_SITUATIONS));
