packages:
  - packages/*
  - apps/*
  - scripts/duckdb
  - scripts/node-versions
  - examples/*
# These packages work without their install scripts (they ship prebuilt binaries as npm packages).
ignoredBuiltDependencies:
  - esbuild
  - leveldown
  - lmdb
  - msgpackr-extract
  - sharp
