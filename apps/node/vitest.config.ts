import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { withoutOpenssl } from "../../scripts/testing/openssl.js";
import { TEST_DEFAULTS } from "../../vitest.defaults.js";

/** Long test files start first, so that none of them runs alone at the end. */
const LONG = [
  "remedies",
  "damage/incidents",
  "deployment/kubernetes",
  "membership",
  "sizes",
  "chaos",
  "daemon/server",
  "compatibility",
  "postgres",
  "backup/backup-restore",
  "import",
  "manual/operations-walk",
  "replication/link-states",
  "ui/layout",
  "replication/conformance",
];

class LongFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => {
      const index = LONG.findIndex((name) => moduleId.includes(`/test/${name}`));
      return index < 0 ? LONG.length : index;
    };
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

/** These tests start no node, so they need no set-up. */
const WITHOUT_NODES = ["test/{fuzz,repository}/*.test.ts", "test/ui/packed.test.ts"];

export default defineConfig({
  test: {
    // Most tests spend their time waiting for other processes.
    maxWorkers: 3,
    sequence: { sequencer: LongFirst },
    projects: [
      { test: { ...TEST_DEFAULTS, name: "files", include: WITHOUT_NODES } },
      {
        test: {
          ...TEST_DEFAULTS,
          name: "nodes",
          include: ["test/**/*.test.ts"],
          exclude: [...WITHOUT_NODES, ...withoutOpenssl("test/deployment/kubernetes.test.ts")],
          setupFiles: [...TEST_DEFAULTS.setupFiles, "test/testing/setup.ts"],
        },
      },
    ],
  },
});
