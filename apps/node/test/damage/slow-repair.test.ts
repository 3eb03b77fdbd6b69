// A site links to a second hub only while its own hub is unusable. Removing that link would abort a running repair.

import { randomBytes } from "node:crypto";
import { beforeEach, expect, it } from "vitest";
import { hurry, watchMemberships } from "../remedies/site-situation.js";
import { damageMetadata, dataOf } from "../testing/damaged-files.js";
import { eventually } from "../testing/eventually.js";
import { converge } from "../testing/node.js";
import { behindPoorLink } from "../testing/poor-link.js";
import { holdsItsPart, startHeadquarters, startShop } from "../testing/sites.js";

beforeEach(watchMemberships);

it.each(["is paused", "comes back"])("a shop finishes a slow repair from another hub if its own %s", async (event) => {
  const [own, other] = await startHeadquarters();
  await other.stop();
  const link = await behindPoorLink(other);
  await other.start();
  const pictures = Array.from({ length: 50 }, () => randomBytes(15_000).toString("base64"));
  await Promise.all(pictures.map((picture) => own.put({ area: "all", picture })));
  const shop = await startShop(own, "north");
  await converge(own, other);
  await shop.stop();
  await (event === "is paused" ? own.json("pause", "--all") : own.stop());
  damageMetadata(dataOf(shop));
  link.bytesPerSecond = 200_000;
  await shop.start();

  const logged = (name: string) => {
    hurry(shop);
    return shop.daemon.log().filter((line) => line.event === name);
  };
  const copiesFromOther = () => logged("refresh_started").filter(({ origin }) => origin === other.origin).length;
  await eventually(copiesFromOther, (count) => count > 0);
  if (event === "comes back") await own.start();
  await eventually(() => logged("refresh_done").length > 0 || copiesFromOther() > 1, Boolean);

  expect(copiesFromOther()).toBe(1);
  expect(logged("refresh_done")).toMatchObject([{ origin: other.origin, entries: 50 }]);
  await holdsItsPart(shop, other);
});
