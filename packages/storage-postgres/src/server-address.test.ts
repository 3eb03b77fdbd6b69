import { describe, expect, it } from "vitest";
import { parseAddress } from "./server-address.js";

const readingOf = (text: string) => {
  const { hosts, parameters } = parseAddress(text);
  const [user, password, database] = ["user", "password", "dbname"].map((name) => parameters.get(name));
  return { hosts: hosts.map(({ host, port }) => `${host}:${port ?? ""}`).join(), user, password, database };
};

describe("connection strings that psql accepts", () => {
  it.each([
    ["postgres://shop:secret@db.example:6432/shop", "db.example:6432", "shop", "secret", "shop"],
    ["postgresql://db.example", "db.example:", undefined, undefined, undefined],
    ["postgres://shop@a.example,b.example:5433/shop", "a.example:,b.example:5433", "shop", undefined, "shop"],
    ["postgres://shop@[2001:db8::1]:5433/", "2001:db8::1:5433", "shop", undefined, undefined],
    ["postgres://%2Fvar%2Frun%2Fpostgresql/shop", "/var/run/postgresql:", undefined, undefined, "shop"],
    ["postgres:///shop?host=/tmp&user=me&port=5433", "/tmp:5433", "me", undefined, "shop"],
    ["postgres://h/shop?options=-c%20x%3Da@b", "h:", undefined, undefined, "shop"],
    [
      "host=db.example port = 5433 user=me password='it\\'s a \\\\' dbname=shop",
      "db.example:5433",
      "me",
      "it's a \\",
      "shop",
    ],
  ])("parses the connection string %s", (text, hosts, user, password, database) => {
    expect(readingOf(text)).toEqual({ hosts, user, password, database });
  });

  it("accepts any character in a password, whether or not it is percent-encoded", () => {
    for (const password of ["p#ss", "p?ss", "p@ss", "p/ss", "a:b", "100%", "%zz", "ж", "[x]", "+ &=", "a@b#c/d?e=f"])
      for (const written of [password, encodeURIComponent(password)]) {
        const reading = readingOf(`postgres://shop:${written}@db.example:5433/shop?sslmode=require`);
        expect(reading, written).toEqual({ hosts: "db.example:5433", user: "shop", password, database: "shop" });
      }
  });
});

it("explains how to fix an invalid connection string, without revealing the password", () => {
  for (const [text, advice] of [
    ["postgres://shop:hunter2@db.example:port/shop", /%2F/],
    ["postgres://shop:hunter2@db.example:70000/shop", /%2F/],
    ["host=db.example password='hunter2", /dbname=/],
    ["service=shop password=hunter2", /host, user and dbname/],
  ] as const) {
    expect(() => parseAddress(text)).toThrow(advice);
    expect(() => parseAddress(text)).not.toThrow(/hunter2/);
  }
});
