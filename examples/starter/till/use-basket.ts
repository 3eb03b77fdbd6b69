import type { Uuid } from "concordat/client";
import { useEffect, useState } from "react";
import type { Entry } from "../shared/kinds.ts";
import type { Line } from "../shared/orders.ts";

export type Basket = ReturnType<typeof useBasket>;

/** Holds the sale that is being rung up. The basket survives a reload, but reaches the database only at the checkout. */
export const useBasket = () => {
  const [lines, setLines] = useState<readonly Line[]>(() => JSON.parse(sessionStorage.getItem("basket") ?? "[]"));
  useEffect(() => sessionStorage.setItem("basket", JSON.stringify(lines)), [lines]);

  const quantityOf = (product: Uuid): number => lines.find((line) => line.product === product)?.quantity ?? 0;

  /** Ends the sale. Reset anything here that must not reach the next customer. */
  const clear = (): void => setLines([]);

  const setQuantity = (product: Uuid, quantity: number): void => {
    const remaining = lines
      .map((line) => (line.product === product ? { ...line, quantity } : line))
      .filter((line) => line.quantity > 0);
    if (remaining.length === 0) clear();
    else setLines(remaining);
  };

  const add = ({ uuid: product, attributes: { name, cents } }: Entry<"product">): void => {
    if (quantityOf(product) > 0) setQuantity(product, quantityOf(product) + 1);
    else setLines([...lines, { product, name, cents, quantity: 1 }]);
  };

  return { lines, isEmpty: lines.length === 0, quantityOf, setQuantity, add, clear };
};
