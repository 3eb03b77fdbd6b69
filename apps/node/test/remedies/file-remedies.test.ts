import { describe } from "vitest";
import { FILE_SITUATIONS } from "./file-situations.js";
import { testRemedies } from "./test-remedies.js";

describe("remedies for problems with files", () => testRemedies(FILE_SITUATIONS));
