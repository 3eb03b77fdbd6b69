#!/usr/bin/env node
// This file exists before anything is built, so that the package manager can link the command during installation.
import "../dist/cli.js";
