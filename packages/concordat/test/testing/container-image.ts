import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync } from "node:fs";
import { join } from "node:path";

interface Instruction {
  readonly name: string;
  readonly text: string;
}

/** The settings that `docker run` reads from an image, with paths mapped to this machine. */
export interface ContainerImage {
  /** The directory that represents the container's `/`. */
  readonly root: string;
  readonly entryPoint: readonly string[];
  readonly command: readonly string[];
  readonly healthCheck: string;
  readonly stopSignal: string;
  readonly user: string;
  readonly volume: string;
  /** Maps the container paths in `text` to their locations on this machine. */
  readonly here: (text: string) => string;
}

/** Matches the absolute paths that the image creates. All other paths belong to the base image. */
const OWN_PATHS = /(?<![\w.:-])\/(?:tarballs|opt\/concordat|usr\/local\/bin|data)(?![\w-])/g;

/**
 * Executes a Containerfile without a container engine. Each stage is a directory in which `COPY` and `RUN` are applied.
 * Debian packages are not installed.
 */
export const buildImage = (
  containerfile: string,
  context: Readonly<Record<string, string>>,
  into: string,
): ContainerImage => {
  const stages = new Map<string, string>();
  let root = into;
  const settings: Record<string, string> = {};
  const here = (text: string): string => text.replace(OWN_PATHS, (path) => join(root, path));
  let directory = root;
  for (const { name, text } of instructionsOf(containerfile)) {
    if (name === "FROM") {
      const [, stage = "last"] = / AS (\w+)$/i.exec(text) ?? [];
      root = join(into, stage);
      directory = root;
      stages.set(stage, root);
      mkdirSync(join(root, "usr/local/bin"), { recursive: true });
    } else if (name === "COPY") {
      const [, stage, from = "", to = ""] = /^(?:--from=(\w+) )?(\S+) (\S+)$/.exec(text) ?? [];
      const source = stage === undefined ? context[from] : join(stages.get(stage) ?? "", from);
      if (source === undefined) throw new Error(`The build context does not contain ${from}.`);
      cpSync(source, here(to), { recursive: true, verbatimSymlinks: true });
    } else if (name === "WORKDIR") {
      directory = here(text);
      mkdirSync(directory, { recursive: true });
    } else if (name === "RUN" && !text.startsWith("apt-get ")) {
      const owned = text.replace(/-o node -g node/, process.getuid?.() === 0 ? "-o 1000 -g 1000" : "");
      execFileSync("sh", ["-c", here(owned)], { cwd: directory, stdio: ["ignore", "ignore", "inherit"] });
    } else settings[name] = text;
  }
  const words = (text = "[]"): string[] => (JSON.parse(text) as string[]).map(here);
  return {
    root,
    entryPoint: words(settings.ENTRYPOINT),
    command: words(settings.CMD),
    healthCheck: here(/ CMD (.*)$/.exec(settings.HEALTHCHECK ?? "")?.[1] ?? ""),
    stopSignal: settings.STOPSIGNAL ?? "SIGTERM",
    user: settings.USER ?? "root",
    volume: here(settings.VOLUME ?? ""),
    here,
  };
};

const instructionsOf = (containerfile: string): Instruction[] =>
  containerfile
    .replace(/^\s*#.*\n/gm, "")
    .replace(/\\\n/g, " ")
    .split("\n")
    .filter((line) => line.trim() !== "")
    .map((line) => {
      const [, name = "", text = ""] = /^(\w+)\s+(.*)$/.exec(line.trim()) ?? [];
      return { name, text };
    });
