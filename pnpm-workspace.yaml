packages:
  - packages/*
  - apps/*
  - scripts/duckdb
  - examples/*
  # These examples install the packed library, and download their large dependencies only when they are used.
  - "!examples/nextjs"
  - "!examples/starter"
# These packages work without their install scripts (they ship prebuilt binaries as npm packages).
allowBuilds:
  "@swc/core": false
  esbuild: false
  leveldown: false
  lmdb: false
  msgpackr-extract: false
# Dependencies may not install instructions for coding agents.
skills:
  dirs: []
