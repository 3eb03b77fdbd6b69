// Times the bulk operations that users wait for, with default settings, beside node:sqlite in the same process.
// Run it with `npm run bench -- everyday`, on Linux. ROWS, HISTORY and ONLY in the environment change the
// defaults.
//
// The data is a library catalogue: ROWS titles, and ROWS copies that refer to them. A figure is the CPU time of this
// process and of the commands that it starts, until the node is idle again. SQLite has the same indexes and foreign
// keys, and commits durably in batches of 500. It keeps no history, and nothing for replication. MARKS=file records
// when each step began and ended, to slice the output of `perf record -k monotonic`. KEEP=1 keeps the databases.
import { execFile } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import http from "node:http";
import { createRequire } from "node:module";
import net from "node:net";
import os from "node:os";
import path from "node:path";
import { DatabaseSync } from "node:sqlite";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";

process.chdir(path.join(import.meta.dirname, "../../.."));
const built = (file) => import(pathToFileURL(path.resolve(file)));
const { serve, sharedReplica } = await built("packages/concordat/dist/index.js");
const { importFile } = await built("packages/import/dist/file.js");
const { parse } = createRequire(path.resolve("packages/import/package.json"))("csv-parse");
const {
  ROWS = 20_000,
  HISTORY = "1",
  ONLY = "first,small,import,read,copy,undo,library,http",
  MARKS,
  KEEP,
} = process.env;
const rows = Number(ROWS);
const wanted = (group) => ONLY.split(",").includes(group);
const base = fs.mkdtempSync(path.join(os.tmpdir(), "speed-"));
const at = (name) => path.join(base, name);

const print = (line) => process.stdout.write(`${line}\n`);

// Measuring
const childMs = () =>
  10 *
  fs
    .readFileSync("/proc/self/stat", "utf8")
    .split(") ")[1]
    .split(" ")
    .slice(13, 15)
    .reduce((a, b) => a + Number(b), 0);
const ownMs = () => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
};
const writtenBytes = () => Number(/wchar: (\d+)/.exec(fs.readFileSync("/proc/self/io", "utf8"))[1]);
const idle = async () => {
  for (let quiet = 0; quiet < 2 && process.env.CONCORDAT_BENCH_TINY !== "1";) {
    const before = ownMs();
    await sleep(200);
    quiet = ownMs() - before < 4 ? quiet + 1 : 0;
  }
};
const cost = async (work, settle) => {
  const [own, child, written] = [ownMs(), childMs(), writtenBytes()];
  const result = await work();
  await settle?.();
  return { result, ms: ownMs() - own + childMs() - child, child: childMs() - child, written: writtenBytes() - written };
};
const results = [];
/** If both functions return a number, the numbers must agree. */
const step = async (name, ours, theirs) => {
  const b = await cost(theirs);
  const began = process.hrtime.bigint();
  const a = await cost(ours, idle);
  if (MARKS) fs.appendFileSync(MARKS, `${began} ${process.hrtime.bigint()} ${name}\n`);
  if (typeof a.result === "number" && typeof b.result === "number" && a.result !== b.result)
    throw new Error(`${name}: ${a.result} instead of ${b.result}`);
  results.push({ name, beyond: a.ms - b.ms });
  print(
    `| ${name} | ${a.ms.toFixed(0)} | ${a.child} | ${b.ms.toFixed(0)} | ${(a.ms / b.ms).toFixed(1)} | ${(a.written / 1e6).toFixed(0)} |`,
  );
};
const bytesOf = (file) =>
  fs.statSync(file).isDirectory()
    ? fs.readdirSync(file).reduce((sum, name) => sum + bytesOf(path.join(file, name)), 0)
    : fs.statSync(file).blocks * 512;
const sizes = [];

// The data
let seed = 7;
const pick = (all) => {
  seed = (seed * 48271) % 2147483647;
  return all[seed % all.length];
};
const words =
  "river night garden stone winter house shadow café war peace island letters history secret glass iron summer queen road sea forest clock mirror fire".split(
    " ",
  );
const names = "Müller García O'Brien Nguyen Smith Okafor Tanaka Jones".split(" ");
const titles = Array.from({ length: rows }, (_, i) => ({
  isbn: String(9780000000000 + i * 7),
  name: `The ${pick(words)} of ${pick(words)} and ${pick(words)}`,
  author: `${pick(names)}, ${pick(["Ann", "José", "Wei"])}`,
  year: 1900 + ((i * 31) % 126),
}));
const copies = titles.map(({ isbn }, i) => ({
  barcode: String(i).padStart(8, "0"),
  title: isbn,
  location: ["north", "south", "mobile"][i % 3],
  status: "in",
  statusAt: new Date(1.7e12 + i * 6e4).toISOString(),
}));
const writeCsv = (name, all) =>
  fs.writeFileSync(
    at(name),
    `${[Object.keys(all[0]), ...all.map(Object.values)].map((row) => row.map((cell) => (/,/.test(cell) ? `"${cell}"` : cell)).join()).join("\n")}\n`,
  );
writeCsv("titles.csv", titles);
writeCsv("copies.csv", copies);
const batches = function* (all, size = 500) {
  for (let i = 0; i < all.length; i += size) yield all.slice(i, i + size);
};

// Concordat
const area = { type: "string", required: true, index: true, fixed: true };
const text = { type: "string", required: true };
const kinds = {
  title: {
    area,
    isbn: { ...text, uniqueWith: ["area"] },
    name: text,
    author: { type: "string" },
    year: { type: "integer" },
  },
  copy: {
    area,
    barcode: { ...text, uniqueWith: ["area"] },
    title: { reference: "title", required: true },
    location: text,
    status: { ...text, index: true },
    statusAt: { type: "date", required: true, ordered: true },
  },
};
const opened = [];
const open = async (name, options) => {
  const get = sharedReplica({ directory: at(name), kinds, ...(HISTORY === "1" && { history: true }), ...options });
  opened.push(get);
  return Object.assign({ db: await get(), close: () => get.close() }, { directory: at(name) });
};
const command = (node, ...args) =>
  promisify(execFile)(process.execPath, [path.resolve("apps/node/bin/concordat.cjs"), ...args, "-c", node.directory], {
    maxBuffer: 2 ** 30,
  });
const importTitles = (node) =>
  command(
    node,
    "import",
    at("titles.csv"),
    "--kind",
    "title",
    "--area",
    "catalogue",
    "--key",
    "isbn",
    "--update",
    "year",
    "--yes",
  );
const importCopies = (node, file = "copies.csv") =>
  command(
    node,
    "import",
    at(file),
    "--kind",
    "copy",
    "--area",
    "copies",
    "--key",
    "barcode",
    "--reference",
    "title=title.isbn",
    "--yes",
  );
const call = async (socketPath, url, body) => {
  const request = http
    .request({ socketPath, path: url, method: body ? "POST" : "GET", headers: { "content-type": "application/json" } })
    .end(body && JSON.stringify(body));
  const [response] = await once(request, "response");
  const answer = Buffer.concat(await response.toArray()).toString();
  if (response.statusCode >= 300) throw new Error(answer);
  return JSON.parse(answer);
};

// SQLite
const sqlite = (name) => {
  const db = new DatabaseSync(at(name));
  db.exec(`pragma journal_mode=wal; pragma synchronous=full; pragma foreign_keys=on;
    create table title(id integer primary key, area text not null, isbn text not null, name text not null, author text, year integer, unique(isbn, area));
    create table copy(id integer primary key, area text not null, barcode text not null, title integer not null references title, location text not null, status text not null, statusAt integer not null, unique(barcode, area));
    create index t1 on title(area); create index c1 on copy(area); create index c2 on copy(title); create index c3 on copy(status); create index c4 on copy(statusAt);`);
  const title =
    db.prepare(`insert into title(area, isbn, name, author, year) values ('catalogue', ?, ?, ?, ?) on conflict do update
    set name = excluded.name, author = excluded.author, year = excluded.year where (name, author, year) is not (excluded.name, excluded.author, excluded.year)`);
  const copy =
    db.prepare(`insert into copy(area, barcode, title, location, status, statusAt) values ('copies', ?, (select id from title where isbn = ?), ?, ?, ?) on conflict do update
    set title = excluded.title, location = excluded.location, status = excluded.status, statusAt = excluded.statusAt
    where (title, location, status, statusAt) is not (excluded.title, excluded.location, excluded.status, excluded.statusAt)`);
  const write = (all, put) => {
    for (const some of batches(all)) {
      db.exec("begin");
      some.forEach(put);
      db.exec("commit");
    }
  };
  const putTitles = (all) => write(all, (row) => title.run(row.isbn, row.name, row.author, Number(row.year)));
  const putCopies = (all) =>
    write(all, (row) => copy.run(row.barcode, row.title, row.location, row.status, Date.parse(row.statusAt)));
  const dump = (file) =>
    fs.writeFileSync(
      at(file),
      ["title", "copy"]
        .flatMap((table) =>
          db
            .prepare(`select '${table}' kind, * from ${table}`)
            .all()
            .map((row) => JSON.stringify(row)),
        )
        .join("\n"),
    );
  const load = (file) => {
    const insert = {
      title: db.prepare("insert into title values (?, ?, ?, ?, ?, ?)"),
      copy: db.prepare("insert into copy values (?, ?, ?, ?, ?, ?, ?)"),
    };
    write(fs.readFileSync(at(file), "utf8").split("\n"), (line) => {
      const [table, ...values] = Object.values(JSON.parse(line));
      insert[table].run(...values);
    });
  };
  const bytes = () => {
    db.exec("pragma wal_checkpoint(truncate)");
    return bytesOf(at(name));
  };
  return { db, putTitles, putCopies, dump, load, bytes };
};
const readCsv = (name) =>
  fs
    .createReadStream(at(name))
    .pipe(parse({ columns: true }))
    .toArray();

print(`${rows} rows per file, history ${HISTORY === "1" ? "on" : "off"}, Node.js ${process.versions.node}\n`);
print(
  "| Step | Concordat, ms | Of that, the command | SQLite, ms | Ratio | MB written by the node |\n|---|---:|---:|---:|---:|---:|",
);

if (["first", "small", "import", "read", "copy", "undo"].some(wanted)) {
  let node = await open("a");
  const sql = sqlite("a.sqlite");
  const sqlTitles = async () => sql.putTitles(await readCsv("titles.csv"));
  const sqlCopies = async () => sql.putCopies(await readCsv("copies.csv"));
  await step("import titles", () => importTitles(node), sqlTitles);
  await step("import copies with references", () => importCopies(node), sqlCopies);
  sizes.push(["after the imports", bytesOf(node.directory) / 2 / rows, sql.bytes() / 2 / rows]);
  if (wanted("small")) {
    writeCsv(
      "more.csv",
      copies.slice(0, 100).map((row) => ({ ...row, barcode: `9${row.barcode}` })),
    );
    await step(
      "import 100 more copies",
      () => importCopies(node, "more.csv"),
      async () => sql.putCopies(await readCsv("more.csv")),
    );
    await command(node, "import", "--undo", "--yes");
    sql.db.exec("delete from copy where length(barcode) = 9");
    await idle();
  }
  if (wanted("import")) {
    await step("import titles again, unchanged", () => importTitles(node), sqlTitles);
    await step("import copies again, unchanged", () => importCopies(node), sqlCopies);
    writeCsv(
      "titles.csv",
      titles.map((row, i) => (i % 100 === 50 ? { ...row, year: row.year + 1 } : row)),
    );
    await step("import titles again, 1% changed", () => importTitles(node), sqlTitles);
  }
  if (wanted("read")) {
    const socket = path.join(node.directory, "concordat.sock");
    const server = http
      .createServer((request, response) =>
        response.end(JSON.stringify(sql.db.prepare(decodeURIComponent(request.url.slice(1))).all())),
      )
      .listen(at("read.sock"));
    const select = (query) => call(at("read.sock"), `/${encodeURIComponent(query)}`);
    await step(
      "export",
      () => command(node, "export"),
      () => sql.dump("dump"),
    );
    await step(
      "export --csv",
      () => command(node, "export", "--csv"),
      () => sql.dump("dump"),
    );
    await step(
      "HTTP: all titles, in pages of 100",
      async () => {
        let count = 0;
        for (let next = ""; next !== undefined;) {
          const page = await call(socket, `/v1/entries?kind=title${next && `&cursor=${next}`}`);
          count += page.entries.length;
          next = page.next;
        }
        return count;
      },
      async () => {
        let count = 0;
        for (let last = 0; last !== undefined;) {
          const page = await select(`select * from title where id > ${last} order by id limit 100`);
          count += page.length;
          last = page.at(-1)?.id;
        }
        return count;
      },
    );
    const fiveTimes = (work) => async () => {
      for (let i = 0; i < 5; i++) await work(i);
    };
    await step(
      "HTTP: 5 pages sorted by an unindexed attribute",
      fiveTimes(() => call(socket, "/v1/entries?kind=title&sort=name")),
      fiveTimes(() => select("select * from title order by name limit 100")),
    );
    await step(
      "totals by year",
      async () => (await node.db.kinds.title.totals({ of: "year", by: ["year"] })).length,
      () =>
        sql.db.prepare("select year, count(*), sum(year), min(year), max(year) from title group by year").all().length,
    );
    await step(
      "first text search",
      async () => (await node.db.kinds.title.query({ search: "mirror okafor" })).entries.length,
      () =>
        sql.db
          .prepare(
            "select * from title where (name like '%mirror%' or author like '%mirror%') and (name like '%okafor%' or author like '%okafor%')",
          )
          .all().length,
    );
    await step(
      "verify",
      () => command(node, "verify"),
      () => sql.db.exec("pragma integrity_check; pragma foreign_key_check"),
    );
    server.close();
    await node.close();
    await step(
      "add an index",
      async () => {
        node = await open("a", {
          kinds: { ...kinds, title: { ...kinds.title, author: { type: "string", index: true } } },
        });
      },
      () => sql.db.exec("create index t2 on title(author)"),
    );
    await node.close();
    node = await open("a");
    sql.db.exec("drop index t2");
    await idle();
  }
  if (wanted("copy")) {
    await step(
      "backup",
      () => command(node, "backup", at("backup")),
      () => sql.dump("dump"),
    );
    sizes.push(["in a backup", bytesOf(at("backup")) / 2 / rows, bytesOf(at("dump")) / 2 / rows]);
    const restored = await open("restored");
    await step(
      "restore",
      () => command(restored, "restore", at("backup"), "--discard-local-changes"),
      () => sqlite("restored.sqlite").load("dump"),
    );
    await restored.close();
    const probe = net.createServer().listen(0, "127.0.0.1");
    await once(probe, "listening");
    const { port } = probe.address();
    await once(probe.close(), "close");
    const hub = await serve(node.db, { directory: node.directory, origin: `repl://127.0.0.1:${port}` });
    for (const [name, scope] of [
      ["node", undefined],
      ["site", { name: "north", reads: ["catalogue", "copies", "north"], writes: ["north"], gives: [] }],
    ]) {
      const other = await open(name, { history: undefined });
      const served = await serve(other.db, { directory: other.directory });
      const token = await hub.members.invite(scope);
      await step(
        `a new ${name}'s first copy, both ends`,
        async () => {
          await served.members.join(token);
          await other.db.waitFor(node.db.token());
          return other.db.kinds.copy.count();
        },
        () => {
          sql.dump("dump");
          sqlite(`${name}.sqlite`).load("dump");
          return rows;
        },
      );
      sizes.push([`on a new ${name}`, bytesOf(other.directory) / 2 / rows, sql.bytes() / 2 / rows]);
      await other.close();
    }
  }
  if (wanted("undo"))
    await step(
      "import --undo of the copies",
      async () => {
        await command(node, "import", at("copies.csv"), "--undo", "--yes");
        return node.db.kinds.copy.count();
      },
      () => {
        sql.db.exec("delete from copy");
        return 0;
      },
    );
  await node.close();
}

if (wanted("library")) {
  const [one, two] = [await open("b"), await open("c")];
  const sql = sqlite("c.sqlite");
  await step(
    "importFile of titles",
    () => importFile(one.db, at("titles.csv"), { kind: "title", area: "catalogue", key: "isbn" }),
    async () => sqlite("b.sqlite").putTitles(await readCsv("titles.csv")),
  );
  await one.close();
  const createAll = async (kind, all, attributesOf) => {
    const uuids = [];
    for (const some of batches(all))
      await two.db.transact(async (tx) => {
        for (const row of some) uuids.push(await tx.kinds[kind].create(attributesOf(row, uuids.length)));
      });
    return uuids;
  };
  let uuids;
  await step(
    "create titles",
    async () => {
      uuids = await createAll("title", titles, (row) => ({ ...row, area: "catalogue" }));
    },
    () => sql.putTitles(titles),
  );
  await step(
    "create copies",
    () =>
      createAll("copy", copies, (row, i) => ({
        ...row,
        area: "copies",
        title: uuids[i],
        statusAt: new Date(row.statusAt),
      })),
    () => sql.putCopies(copies),
  );
  sizes.push(["after create", bytesOf(two.directory) / 2 / rows, sql.bytes() / 2 / rows]);
  await step(
    "modifyAll copies",
    () => two.db.kinds.copy.modifyAll({}, { status: "out" }),
    () => sql.db.prepare("update copy set status = 'out'").run().changes,
  );
  await step(
    "deleteAll copies",
    () => two.db.kinds.copy.deleteAll({}),
    () => sql.db.prepare("delete from copy where status = 'out'").run().changes,
  );
  await two.close();
}

if (wanted("http")) {
  const node = await open("d");
  const sql = sqlite("d.sqlite");
  const server = http
    .createServer(async (request, response) => {
      sql.putTitles(JSON.parse(Buffer.concat(await request.toArray())).operations.map(({ attributes }) => attributes));
      response.end("{}");
    })
    .listen(at("write.sock"));
  const post = (socket) => async () => {
    for (const some of batches(titles))
      await call(socket, "/v1/transactions", {
        operations: some.map((row) => ({ op: "create", attributes: { ...row, kind: "title", area: "catalogue" } })),
      });
  };
  await step("HTTP: create titles", post(path.join(node.directory, "concordat.sock")), post(at("write.sock")));
  server.close();
}

print("\n| Bytes per row on disk | Concordat | SQLite | Ratio |\n|---|---:|---:|---:|");
for (const [name, ours, theirs] of sizes)
  print(`| ${name} | ${ours.toFixed(0)} | ${theirs.toFixed(0)} | ${(ours / theirs).toFixed(1)} |`);
print(
  `\nThe longest waits beyond SQLite: ${results
    .sort((a, b) => b.beyond - a.beyond)
    .slice(0, 5)
    .map(({ name, beyond }) => `${name} (${(beyond / 1000).toFixed(1)} s)`)
    .join(", ")}`,
);
for (const get of opened) await get.close();
if (KEEP) print(base);
else fs.rmSync(base, { recursive: true });
process.exit(0);
