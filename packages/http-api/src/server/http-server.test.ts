import { connect } from "node:net";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type HttpServer, listenHttp } from "./http-server.js";

let server: HttpServer;

beforeAll(async () => {
  const fetch = async (request: Request): Promise<Response> =>
    new Response(request.url.endsWith("/copy") ? `[${await new Request(request).text()}]` : `${request.url.length}`);
  server = await listenHttp(fetch, { host: "127.0.0.1", port: 0 }, "bindaddress");
});

afterAll(() => server.close());

interface Answer {
  readonly status: number;
  readonly head: string;
  readonly body: string;
}

/** Sends exactly these bytes, and returns the response once the connection closes. */
const answerTo = (request: string): Promise<Answer> =>
  new Promise((resolve, reject) => {
    let text = "";
    const socket = connect(Number(server.address.split(":").at(-1)), "127.0.0.1", () => socket.write(request));
    socket.setEncoding("utf8").on("data", (data) => {
      text += data;
    });
    socket.once("error", reject);
    socket.once("close", () => {
      const [head = "", body = ""] = text.split("\r\n\r\n");
      resolve({ status: Number(/^HTTP\/1\.1 (\d{3})/.exec(head)?.[1]), head, body });
    });
  });

const request = (path: string, ...headers: string[]): string =>
  `GET ${path} HTTP/1.1\r\n${["Host: localhost", "Connection: close", ...headers].join("\r\n")}\r\n\r\n`;

const HUGE = "x".repeat(16_000_000);
const CHUNKED = "POST /copy HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n";

describe("malformed requests", () => {
  it.each([
    ["a token with a carriage return", request("/", "Authorization: Bearer secret\r"), 400, "The Authorization header"],
    ["a control character", request("/", "X-Name: a\u0001b"), 400, "The X-Name header"],
    ["a space in a header's name", request("/", "X Name: a"), 400, "not valid HTTP/1.1"],
    ["input that is not HTTP", "hello\r\n\r\n", 400, "not valid HTTP/1.1"],
    ["no host", "GET / HTTP/1.1\r\nConnection: close\r\n\r\n", 400, "host"],
    ["an invalid host", "GET / HTTP/1.1\r\nHost: a b\r\nConnection: close\r\n\r\n", 400, "invalid URL or Host header"],
    ["too many headers", request("/", `X-Long: ${"x".repeat(200_000)}`), 431, "98304 bytes"],
    ["headers that exceed the socket's buffers", request("/", `X-Long: ${HUGE}`), 431, "98304 bytes"],
    ["an invalid header before a huge body", `${request("/", "X Name: a")}${HUGE}`, 400, "not valid HTTP/1.1"],
    ["an invalid chunk in a huge body", `${CHUNKED}1\r\na\r\n${HUGE}`, 400, "not valid HTTP/1.1"],
  ])("responds with problem details for %s", async (_, text, status, detail) => {
    const answer = await answerTo(text);
    expect(answer.head.toLowerCase()).toContain("content-type: application/problem+json");
    expect(answer.status).toBe(status);
    expect(JSON.parse(answer.body)).toMatchObject({ status, detail: expect.stringContaining(detail) });
    expect(answer.body).not.toContain("secret");
  });
});

it("accepts a filter of the maximum length in any writing system", async () => {
  const path = `/v1/entries?filter=${encodeURIComponent("語".repeat(8_192))}`;
  expect(await answerTo(request(path))).toMatchObject({
    status: 200,
    body: `${"http://localhost".length + path.length}`,
  });
});

it("serves an HTTP/1.0 request without a Host header, as sent by load balancers", async () => {
  expect((await answerTo("GET /readyz HTTP/1.0\r\n\r\n")).status).toBe(200);
});

it("uses a longer idle timeout than the proxies listed in docs/guides/deployment.md", async () => {
  const { head } = await answerTo("GET / HTTP/1.1\r\nHost: localhost\r\n\r\nGET / HTTP/1.0\r\n\r\n");
  expect(Number(/^keep-alive: timeout=(\d+)/im.exec(head)?.[1])).toBeGreaterThan(600);
});

it("ignores an unknown Expect header", async () => {
  expect((await answerTo(request("/", "Expect: wonders"))).status).toBe(200);
});

describe("pipelined requests", () => {
  const keptAlive = "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n";

  it("are all answered", async () => {
    expect((await answerTo(keptAlive + request("/"))).body).toContain("HTTP/1.1 200");
  });

  it("no longer count as running once their connection has closed", async () => {
    const hangUp = (): Promise<Response> => new Promise(() => socket.destroy());
    const own = await listenHttp(hangUp, { host: "127.0.0.1", port: 0 }, "bindaddress");
    const socket = connect(Number(own.address.split(":").at(-1)), "127.0.0.1", () => socket.write(keptAlive.repeat(3)));
    await new Promise((resolve) => socket.once("close", resolve));
    await expect(own.drain(2 ** 30)).resolves.toBeUndefined();
    await own.close();
  });
});

it.each([
  ["no body", "DELETE", "\r\n", ""],
  ["a body of known length", "POST", "Content-Length: 2\r\n\r\nhi", "hi"],
  ["a chunked body", "POST", "Transfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n\r\n", "hi"],
])("lets a handler copy a request with %s, as middleware does", async (_, method, rest, body) => {
  const answer = await answerTo(`${method} /copy HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n${rest}`);
  expect(answer).toMatchObject({ status: 200, body: expect.stringContaining(`[${body}]`) });
});
