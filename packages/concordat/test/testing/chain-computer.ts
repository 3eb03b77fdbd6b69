import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { StarterProject } from "./starter-project.js";

/** The test creates no user. If it runs as root, the services run as "nobody", so that permissions still matter. */
const IS_ROOT = process.getuid?.() === 0;
const SERVICE_USER = IS_ROOT ? "nobody" : userInfo().username;
const AS_SERVICE_USER = IS_ROOT ? "setpriv --reuid nobody --regid 65534 --clear-groups " : "";

const READY_MESSAGES = new Map([
  ["chain", "listens on"],
  ["chain-https", "serving initial configuration"],
]);

/**
 * A computer of "Run a real chain", whose file system is a directory. There is no systemd, so `systemctl` starts and
 * stops the command in the installed unit.
 */
export class ChainComputer {
  readonly #services = new Map<string, ReturnType<StarterProject["start"]>>();

  /** @param env The variables of this computer's services. */
  constructor(
    readonly root: string,
    readonly env: { PORT: string; HTTPS_PORT: string },
  ) {
    this.#createDirectories();
  }

  /** Ends the services abruptly, and leaves an empty computer with the old backup disk. */
  async loseAllButBackups(): Promise<void> {
    for (const service of this.#services.values()) await service.kill();
    for (const path of ["srv", "etc", "root"]) rmSync(join(this.root, path), { recursive: true });
    this.#createDirectories();
  }

  #createDirectories(): void {
    for (const path of ["root", "mnt/backups", "etc/systemd/system"])
      mkdirSync(join(this.root, path), { recursive: true });
  }

  /** Makes the absolute paths in a command or a file point into this computer's directory. */
  relocate(text: string): string {
    return text.replace(/(?<=[\s=:])\/(srv|mnt|etc|root)\//g, `${this.root}$&`);
  }

  /** Runs commands, each group of them after `preamble`, and returns their output. */
  async run(commands: string, preamble = ""): Promise<string> {
    const script = commands.replace(/^useradd .*/m, "").replace(/(-o|chown -R) chain/g, `$1 ${SERVICE_USER}`);
    let output = "";
    for (const part of script.split(/^(systemctl .*)$/m))
      if (part.startsWith("systemctl")) await this.#controlServices(part);
      else output += await new StarterProject(this.root).run(this.relocate(`set -e\n${preamble}\n${part}`));
    return output;
  }

  async #controlServices(command: string): Promise<void> {
    const [, verb, ...names] = command.replace(" --now", "").split(" ");
    for (const name of names)
      if (verb === "start" || verb === "enable") await this.#start(name);
      else await this.#services.get(name)?.kill();
  }

  async #start(name: string): Promise<void> {
    const unit = this.relocate(readFileSync(join(this.root, `etc/systemd/system/${name}.service`), "utf8"));
    const read = (key: string): string => unit.match(new RegExp(`(?<=^${key}=).*`, "gm"))?.join(" ") ?? "";
    const command = `umask ${read("UMask")}; ${read("Environment")} ${AS_SERVICE_USER}${read("ExecStart")}`;
    const service = new StarterProject(read("WorkingDirectory")).start(command, this.env);
    this.#services.set(name, service);
    await service.printed(READY_MESSAGES.get(name) ?? "");
  }
}
