import { afterAll, afterEach, expect, it } from "vitest";
import { DEFAULT_LIMITS } from "../limits.js";
import { meetTls } from "./connect-tls.js";
import type { Meeting } from "./meeting.js";
import { Inbox } from "./testing/inbox.js";
import { CONSUMER, TlsFixture } from "./testing/tls-fixture.js";

const fixture = new TlsFixture();
afterEach(() => fixture.closeAll());
afterAll(() => fixture.dispose());

const meet = (port: number, identity = fixture.certificates.make()) =>
  meetTls({ host: "127.0.0.1", port, partner: "repl://a:1", identity, limits: DEFAULT_LIMITS });

it("exchanges certificates, and derives a key that is unique to the connection", async () => {
  const met = new Inbox<Meeting>();
  const { listener, channels } = await fixture.listen({ onMeeting: met.put });
  const stranger = fixture.certificates.make();
  const keys: string[] = [];
  for (const identity of [stranger, stranger]) {
    const here = await meet(listener.address.port, identity);
    const there = await met.next();
    expect(Buffer.from(there.peerCertificate)).toEqual(Buffer.from(stranger.der));
    expect(Buffer.from(here.peerCertificate)).toEqual(Buffer.from(fixture.supplier.der));
    expect(there.exportKey("EXPORTER-a")).toEqual(here.exportKey("EXPORTER-a"));
    expect(here.exportKey("EXPORTER-b")).not.toEqual(here.exportKey("EXPORTER-a"));
    keys.push(Buffer.from(here.exportKey("EXPORTER-a")).toString("hex"));
    await here.send([Uint8Array.of(1)]);
    expect(await there.receive()).toEqual(Uint8Array.of(1));
    await here.close();
  }
  expect(new Set(keys).size).toBe(2);
  expect(channels.size).toBe(0);
});

it("fails with a version error if the node does not accept unpinned connections", async () => {
  const { listener } = await fixture.listen();
  await expect(meet(listener.address.port)).rejects.toMatchObject({ code: "version" });
});

it("rejects an unpinned node whose certificate has expired", async () => {
  const { listener, refusals } = await fixture.listen({
    onMeeting: () => undefined,
    nowMs: () => Date.now() + 1e13,
    partners: new Map([[CONSUMER, [fixture.consumer.der]]]),
  });
  const here = await meet(listener.address.port);
  expect(await here.receive()).toBeUndefined();
  expect(await refusals.next()).toMatchObject({ error: { code: "certificate_expired" } });
});

it("accepts a partner's membership connection even if unknown clients have reached their connection limit", async () => {
  const met = new Inbox<Meeting>();
  const { listener, refusals } = await fixture.listen({ onMeeting: met.put });
  const stranger = fixture.certificates.make();
  const open = await Promise.all(Array.from({ length: 33 }, () => meet(listener.address.port, stranger)));
  expect(await refusals.next()).toMatchObject({ error: { code: "too_many_connections" } });
  for (let count = 0; count < 32; count += 1) await met.next();

  open.push(await meet(listener.address.port, fixture.consumer));
  expect(Buffer.from((await met.next()).peerCertificate)).toEqual(Buffer.from(fixture.consumer.der));
  await Promise.all(open.map((meeting) => meeting.close()));
});
