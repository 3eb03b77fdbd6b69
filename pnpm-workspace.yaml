packages:
  - packages/*
  - apps/*
  - scripts/duckdb
  - scripts/node-versions
  - examples/*
  # This example installs the packed library, and downloads Next.js only when it is used.
  - "!examples/nextjs"
# These packages work without their install scripts (they ship prebuilt binaries as npm packages).
ignoredBuiltDependencies:
  - esbuild
  - leveldown
  - lmdb
  - msgpackr-extract
  - sharp
