import type { Command } from "@commander-js/extra-typings";
import { parseDuration } from "@concordat/config";
import { TokenDirectory } from "@concordat/daemon/files";
import {
  createToken,
  isExpired,
  isTokenName,
  isTokenScope,
  TOKEN_SCOPES,
  type TokenRecord,
  tokenSha256,
} from "@concordat/http-api/tokens";
import { CommandError } from "@concordat/system";
import { formatTable } from "../terminal/table.js";
import { usageError } from "../terminal/usage-error.js";
import { defineCommand } from "./command-context.js";

/**
 * Adds the `token` commands. They edit the node's files directly, so they work whether the daemon is running or not.
 */
export const addToken = (program: Command): void => {
  const token = program
    .command("token")
    .description("Manage access tokens for the data API over TCP.")
    .addHelpText("after", "\nExample:\n  concordat token create backup-job --scope read\n  concordat token list");
  addCreate(token);
  addList(token);
  addRevoke(token);
};

const addCreate = (token: Command): void => {
  const command = token
    .command("create")
    .description("Create a token and print it once. The node stores only its hash.")
    .argument("<name>", "A name made of the characters a-z, 0-9 and -.")
    .requiredOption(
      "--scope <scope>",
      "The token's permissions: monitor (status and metrics), read (also reads entries) or write (also writes entries).",
    )
    .option("--expires <duration>", "The token's lifetime, such as 90d. By default it never expires.");
  const example = "concordat token create backup-job --scope read --expires 90d";
  defineCommand(command, example, async ({ loadConfig }, { scope, expires }, name) => {
    const { dbPath, bindAddress } = await loadConfig();
    const secret = createToken(name);
    const record = recordOf(name, secret, scope, expires);
    if (!(await new TokenDirectory(dbPath).add(record)))
      throw new CommandError(`A token named ${name} already exists. Nothing was changed.`, {
        code: "token_exists",
        remedy: `Choose another name, or revoke the existing token first: concordat token revoke ${name}`,
      });
    const { sha256: _, ...shown } = record;
    return {
      json: [{ token: secret, ...shown }],
      lines: [secret],
      says: [
        "Save this token now, because it will not be shown again. Send it in the header Authorization: Bearer TOKEN",
        ...(bindAddress === undefined
          ? ["The node does not serve the data API over TCP yet. Set bindaddress and restart it."]
          : []),
      ],
    };
  });
};

const recordOf = (name: string, secret: string, scope: string, expires: string | undefined): TokenRecord => {
  if (!isTokenName(name))
    throw usageError(`Invalid token name ${JSON.stringify(name)}. Use at most 63 characters from a-z, 0-9 and -.`);
  if (!isTokenScope(scope))
    throw usageError(`--scope must be one of ${TOKEN_SCOPES.join(", ")}, but got ${JSON.stringify(scope)}.`);
  const lifetime = expires === undefined ? undefined : parseDuration(expires);
  if (lifetime?.ok === false) throw usageError(`--expires: ${lifetime.reason}.`);
  const nowMs = Date.now();
  return {
    name,
    scope,
    sha256: tokenSha256(secret),
    createdAt: new Date(nowMs).toISOString(),
    ...(lifetime && { expiresAt: new Date(nowMs + lifetime.ms).toISOString() }),
  };
};

const addList = (token: Command): void => {
  const command = token.command("list").description("List the tokens, without their secrets.");
  defineCommand(command, "concordat token list", async ({ terminal, loadConfig }) => {
    const directory = new TokenDirectory((await loadConfig()).dbPath);
    const tokens = await Promise.all(
      (await directory.list((reason) => terminal.say(`warning: ${reason}`))).map(async ({ sha256: _, ...record }) => {
        const lastUsedAt = await directory.lastUsedAt(record.name);
        return { ...record, ...(lastUsedAt !== undefined && { lastUsedAt }) };
      }),
    );
    if (tokens.length === 0)
      return { json: [], notes: ["There are no tokens. To create one, run: concordat token create NAME --scope read"] };
    return { json: tokens, lines: listLines(tokens, Date.now(), terminal.style.width) };
  });
};

type ShownToken = Omit<TokenRecord, "sha256"> & { readonly lastUsedAt?: string };

const listLines = (tokens: readonly ShownToken[], nowMs: number, width: number | undefined): string[] => {
  const rows = tokens.map((token) => [
    token.name,
    token.scope,
    token.createdAt,
    token.lastUsedAt ?? "never",
    isExpired(token, nowMs) ? `expired ${token.expiresAt}` : (token.expiresAt ?? "never"),
  ]);
  return formatTable([["NAME", "SCOPE", "CREATED", "LAST USED", "EXPIRES"], ...rows], width);
};

const addRevoke = (token: Command): void => {
  const command = token
    .command("revoke")
    .description("Revoke a token and close its open change feeds.")
    .argument("<name>");
  defineCommand(command, "concordat token revoke backup-job", async ({ loadConfig }, _, name) => {
    const directory = new TokenDirectory((await loadConfig()).dbPath);
    if (!isTokenName(name) || !(await directory.remove(name))) {
      throw new CommandError(`Token ${name} does not exist.`, {
        code: "token_not_found",
        remedy: "To list the tokens, run: concordat token list",
      });
    }
    return { json: [{ revoked: name }], says: [`Revoked ${name}. The node will reject it within a second.`] };
  });
};
