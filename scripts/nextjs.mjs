import { startStandaloneExample } from "./lib/standalone-example.mjs";

process.env.NEXT_TELEMETRY_DISABLED = "1";
startStandaloneExample("examples/nextjs");
