#!/usr/bin/env node
// This wrapper exists before the build, so that the package manager can link it during installation.
require("../dist/cli.cjs");
