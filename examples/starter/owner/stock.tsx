import { useState } from "react";
import { useStock } from "./api.ts";

export const Stock = () => {
  const [search, setSearch] = useState("");
  const { value: stock, problem } = useStock(search);
  return (
    <section className="stock" aria-label="Stock by shop">
      <div className="row">
        <h3 className="grow">
          Stock by shop <small>The present quantities, as far as the shops have sent their sales.</small>
        </h3>
        <input
          type="search"
          aria-label="Search products"
          placeholder="Search products"
          value={search}
          onChange={(event) => setSearch(event.target.value)}
        />
      </div>
      {problem && <p role="alert">{problem}</p>}
      {stock && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll a table of many shops
        <div className="wide" tabIndex={0}>
          <table>
            <thead>
              <tr>
                <th scope="col">Product</th>
                {stock.shops.map(({ code, name }) => (
                  <th key={code} scope="col">
                    {name}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {stock.products.map(({ uuid, name, quantities }) => (
                <tr key={uuid}>
                  <th scope="row">{name}</th>
                  {stock.shops.map(({ code }) => (
                    <td key={code}>{quantities[code]}</td>
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {stock?.products.length === 0 && <small>No product matches.</small>}
      {stock?.hasMore && <small>Search to find the other products.</small>}
    </section>
  );
};
