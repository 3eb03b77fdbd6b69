// Membership links a site to a second hub only while the site avoids its own hub. Removing that link aborts the copy.

import { channelPair } from "@concordat/protocol";
import { type Log, memberLinksOf } from "@concordat/replica";
import { expect, it } from "vitest";
import { EmbeddedNode, meet, SHOP, until } from "./embedded-nodes.js";

it.each(["paused", "damaged"])("a damaged site avoids its %s hub throughout a slow repair", async (state) => {
  const hub = await new EmbeddedNode("hub").open();
  const other = await new EmbeddedNode("other").open();
  let isCopying = false;
  const observe: Log["info"] = (event, _message, fields) => {
    if (event === "refresh_started" && fields?.origin === other.origin) isCopying = true;
  };
  const log = { debug: observe, info: observe, warn: observe, error: observe };
  const shop = await new EmbeddedNode("shop", "current", { log }, SHOP).open();
  await hub.fill("shared");
  for (const node of [other, shop]) await meet(node, hub);
  await shop.disable("shared-7.");
  if (state === "damaged") await hub.disable("shared-7.");
  for (const node of [hub, other]) node.link(shop);
  if (state === "paused") await hub.db.pausePartner(shop.origin);

  const linkTo = (node: EmbeddedNode, whileCopying: () => unknown) => {
    const connect = async () => {
      if (isCopying) await whileCopying();
      const [near, far] = channelPair({ partners: [node.origin, shop.origin] });
      void node.db.accept(far);
      return near;
    };
    shop.link(node, { connect });
  };
  // The copy lasts until the shop has tried its own hub three more times.
  const avoided: unknown[] = [];
  linkTo(hub, () => avoided.push(memberLinksOf(shop.db).avoidsHub?.(hub.origin)));
  linkTo(other, () => until(() => avoided.length >= 3));

  await until(() => shop.isRepaired);
  expect(avoided.slice(0, 3)).toEqual([true, true, true]);
  expect([shop.db.status().site?.follows, await shop.db.count()]).toEqual([other.origin, 20]);
});
