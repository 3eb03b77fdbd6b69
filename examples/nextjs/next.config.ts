import type { NextConfig } from "next";

export default {
  output: "standalone",
  // LMDB is a native module. It cannot be bundled, and tracing does not find its binary.
  serverExternalPackages: ["lmdb"],
  outputFileTracingIncludes: { "/*": ["node_modules/@lmdb/**"] },
  // Next.js would otherwise take the surrounding repository for the project.
  outputFileTracingRoot: process.cwd(),
} satisfies NextConfig;
