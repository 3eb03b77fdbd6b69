import { startStandaloneExample } from "./lib/standalone-example.mjs";

startStandaloneExample("examples/starter");
