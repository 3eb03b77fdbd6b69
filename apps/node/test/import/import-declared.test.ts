// The rules that protect values during an import, through the command and through the web UI's HTTP route.
import { describe, expect, it, onTestFinished } from "vitest";
import { ImportingNode } from "../testing/importing-node.js";
import { startUi } from "../testing/ui.js";

/** Imports a file with options that are named like the flags. Returns the reason for a rejection, if there is one. */
type Importer = (text: string, options: Readonly<Record<string, string>>) => Promise<string | undefined>;

const INTERFACES: Readonly<Record<string, (desk: ImportingNode) => Promise<Importer>>> = {
  "the command": async (desk) => async (text, options) => {
    const flags = Object.entries(options).flatMap(([name, value]) => [
      `--${name}`,
      ...(value === "true" ? [] : [value]),
    ]);
    const { exitCode, stderr } = await desk.tryImport(text, "--yes", ...flags);
    return exitCode === 0 ? undefined : stderr;
  },
  HTTP: async ({ node }) => {
    const ui = await startUi(node, "--no-open");
    onTestFinished(async () => {
      await ui.stop();
    });
    const origin = new URL(ui.url).origin;
    const session = await fetch(`${origin}${ui.path}session`, { method: "POST", headers: { origin }, body: ui.token });
    const headers = { origin, cookie: session.headers.get("set-cookie")?.split(";")[0] ?? "" };
    return async (body, options) => {
      const url = `${origin}${ui.path}api/imports?${new URLSearchParams({ name: "file", ...options })}`;
      const response = await fetch(url, { method: "POST", headers, body });
      expect(response.status).toBe(200);
      return ((await response.json()) as { rejection?: { message: string } }).rejection?.message;
    };
  },
};

const UUID = "11111111-1111-4111-8111-111111111111";

describe.for(Object.entries(INTERFACES))("an import through %s", ([, connect]) => {
  it("stores declared strings as they are written, but rejects a rounded barcode", async () => {
    const desk = await ImportingNode.start("product.name type=string", "product.code type=string unique");
    const load = await connect(desk);
    const options = { kind: "product", key: "code" };
    const file = 'code;name;price\n4006381333931;2.5;1.250\n012345678905;"""Why?""";0,5\n1.10;NULL;\n';
    expect(await load(file, options)).toBeUndefined();
    expect(await load("code;name\n4,00638E+12;Ink\n", options)).toContain("rounded");
    expect(await load("code;name\n7;NULL\n", { ...options, text: "name" })).toBeUndefined();
    expect(await desk.content()).toEqual([
      { kind: "product", code: "012345678905", name: '"Why?"', price: 0.5 },
      { kind: "product", code: "4006381333931", name: "2.5", price: 1250 },
      { kind: "product", code: "1.10" },
      { kind: "product", code: "7" },
    ]);
  });

  it("writes nothing from a file with a late fault, with replication state or with the UUID of another kind", async () => {
    const desk = await ImportingNode.start();
    const load = await connect(desk);
    const rows = Array.from({ length: 600 }, (_, at) => `${at},40000,${"x".repeat(500)}\n`).join("");
    const late = `id,zip,note\n${rows}600,05408,\n`;
    for (const options of [{}, { kind: "customer" }]) expect(await load(late, options)).toMatch(/line 602 has "05408"/);
    expect(await load("dn: uid=ann\nnsAccountLock;vucsn-67f7: true\n", {})).toContain("replication state");
    expect(await load(`uuid,name\n${UUID},Ann\n`, { kind: "user" })).toBeUndefined();
    expect(await load(`uuid,name\n${UUID},annie\n`, { kind: "profile" })).toContain('its kind is "user"');
    expect(await desk.content()).toEqual([{ kind: "user", name: "Ann" }]);
    expect(await load(`uuid,name\n${UUID},annie\n`, { kind: "profile", replace: "true" })).toBeUndefined();
    expect(await desk.content()).toEqual([{ kind: "profile", name: "annie" }]);
  });

  it("stops at an LDIF record with a known dn and another key", async () => {
    const desk = await ImportingNode.start();
    const load = await connect(desk);
    const loadWith = (...mails: string[]) =>
      load(`dn: uid=ann\nname: Ann\nmail: ann\n\ndn: uid=bob\nname: Bob\nmail: ${mails.join("\nmail: ")}\n`, {
        key: "mail",
      });
    expect(await loadWith("bob")).toBeUndefined();
    for (const mails of [["bob", "rob"], ["other"]]) expect(await loadWith(...mails)).toContain("has the same dn");
    expect((await desk.content()).map(({ mail }) => mail)).toEqual(["ann", "bob"]);
  });
});

it("a dry run reports an unreadable line even if the node is not running", async () => {
  const desk = await ImportingNode.start();
  await desk.node.stop();
  const { exitCode, stderr } = await desk.tryImport('id,name\n1,Ann\n2,"Bob\n', "--dry-run");
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("line 3 starts a quoted value")]);
});

it("a dry run's JSON sets isText for declared strings that look like numbers", async () => {
  const desk = await ImportingNode.start("code type=string", "name type=string");
  const { stdout } = await desk.tryImport("code,name,price\nNULL,Ink,1\n12,Tea,2\n", "--dry-run", "--json");
  const { columns } = JSON.parse(stdout) as { columns: Record<string, unknown>[] };
  expect(columns.map(({ isText, type }) => `${type} ${isText}`)).toEqual(["text true", "text false", "number false"]);
  expect(stdout).not.toMatch(/keeps|looksTyped/);
});
