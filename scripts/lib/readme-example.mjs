/**
 * Extracts the example from a package's README: the packages to install, the first JavaScript block, and the text
 * block after it, which is the example's exact output.
 */
export const readmeExample = (readme) => {
  const [, names] = /^npm (?:run pack --|install) (@concordat\/.+)$/m.exec(readme) ?? [];
  const [, code, output] = /^```js\n(.*?)^```$.*?^```text\n(.*?)^```$/ms.exec(readme) ?? [];
  if (!names || !code) throw new Error("The README needs an install command, and an example with its output.");
  return { packages: names.split(" "), code, output };
};
