import { unescape as decodePath } from "node:querystring";
import { type Database, sshKey } from "./kinds.js";
import { findGroups, findPerson } from "./lookup.js";

/**
 * Returns a fetch handler for `/people/NAME`, from which other systems read a person's groups and SSH keys. It names
 * each field that it serves, whereas a `read` token for the HTTP API would also see the password hashes.
 */
export const createReaderRoute =
  (db: Database) =>
  async (request: Request): Promise<Response> => {
    if (request.method !== "GET") return new Response(null, { status: 405, headers: { allow: "GET" } });
    if (db.status().isStale) return new Response(null, { status: 503 });
    const [, name] = /\/people\/([^/]+)$/.exec(new URL(request.url).pathname) ?? [];
    const person = name === undefined ? undefined : await findPerson(db, decodePath(name));
    if (!person || person.attributes.disabled) return new Response(null, { status: 404 });
    // A key that was stored before the schema had its pattern is still readable.
    const sshKeys = Object.values(person.attributes.sshKeys ?? {}).filter((key) => sshKey.safeParse(key).success);
    return Response.json({
      uuid: person.uuid,
      name: person.attributes.name,
      groups: await findGroups(db, person),
      sshKeys,
    });
  };
