import {
  CakeSlice,
  Citrus,
  Coffee,
  Cookie,
  Croissant,
  CupSoda,
  Leaf,
  type LucideIcon,
  Package,
  Pizza,
  Salad,
  Sandwich,
  Soup,
  Wheat,
} from "lucide-react";
import { type ReactNode, useState } from "react";
import type { Entry } from "../../shared/kinds.ts";
import { type ProductFilter, useProducts, useStatus, useStock } from "../queries.ts";
import { SearchField } from "./search-field.tsx";

const ICONS: Record<string, LucideIcon> = {
  cake: CakeSlice,
  citrus: Citrus,
  coffee: Coffee,
  cookie: Cookie,
  croissant: Croissant,
  leaf: Leaf,
  pizza: Pizza,
  salad: Salad,
  sandwich: Sandwich,
  soda: CupSoda,
  soup: Soup,
  wheat: Wheat,
};

interface CatalogueProps {
  layout: "tiles" | "list";
  where: ProductFilter;
  onScan: (product: Entry<"product">) => void;
  children: (product: Entry<"product">, stock: number) => ReactNode;
}

/** A search field, and the products that match it. */
export const Catalogue = ({ layout, where, onScan, children: render }: CatalogueProps) => {
  const [search, setSearch] = useState("");
  const products = useProducts(search, where);
  const stockOf = useStock(products?.map(({ uuid }) => uuid) ?? []);
  const { hasData } = useStatus();

  return (
    <section className="page" aria-label="Catalogue">
      <SearchField value={search} where={where} onChange={setSearch} onScan={onScan} />
      <ul className={layout}>
        {products?.map((product) => (
          <li key={product.uuid}>{render(product, stockOf(product.uuid))}</li>
        ))}
      </ul>
      {products?.length === 0 && <p className="empty">{hasData ? "No product matches." : "Loading the catalogue…"}</p>}
    </section>
  );
};

export const ProductIcon = ({ product }: { product: Entry<"product"> }) => {
  const Icon = ICONS[product.attributes.icon ?? ""] ?? Package;
  return (
    <span className="product-icon" data-category={product.attributes.category}>
      <Icon strokeWidth={1.5} />
    </span>
  );
};
