// Formats the packages' changelogs. Unlike the default format of Changesets, it omits commit hashes, and lists the
// updated dependencies once instead of once per changeset.

exports.getReleaseLine = async ({ summary }) => `- ${summary.trim().replace(/\n(?=.)/g, "\n  ")}`;

exports.getDependencyReleaseLine = async (_changesets, dependencies) =>
  dependencies.length === 0
    ? ""
    : ["- Updated dependencies:", ...dependencies.map(({ name, newVersion }) => `  - ${name}@${newVersion}`)].join(
        "\n",
      );
