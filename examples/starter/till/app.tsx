import { Boxes, ReceiptText, ShoppingBasket } from "lucide-react";
import { useState } from "react";
import { CashierButton } from "./parts/cashier-button.tsx";
import { Notices, SyncStatus } from "./parts/sync-status.tsx";
import { useShops } from "./queries.ts";
import { Sales } from "./screens/sales.tsx";
import { Sell } from "./screens/sell.tsx";
import { Stock } from "./screens/stock.tsx";
import { useSession } from "./session.ts";
import { useBasket } from "./use-basket.ts";
import { useUpdates } from "./use-updates.ts";

const SCREEN_ICONS = { Sell: ShoppingBasket, Sales: ReceiptText, Stock: Boxes };

export const App = () => {
  const { cashier } = useSession();
  const shop = useShops().find(({ code }) => code === cashier.shop);
  const [screen, setScreen] = useState("Sell");
  const basket = useBasket();
  useUpdates({ isIdle: basket.isEmpty });

  return (
    <div className="till">
      <header>
        <h1 className="grow">{shop?.name ?? cashier.shop}</h1>
        <SyncStatus />
        <CashierButton />
      </header>
      <nav>
        <img src="/icon.svg" alt="" />
        {Object.entries(SCREEN_ICONS).map(([name, Icon]) => (
          <button key={name} type="button" aria-current={name === screen} onClick={() => setScreen(name)}>
            <Icon /> {name}
          </button>
        ))}
      </nav>
      <main>
        <Notices />
        {screen === "Sell" && <Sell basket={basket} />}
        {screen === "Sales" && <Sales />}
        {screen === "Stock" && <Stock />}
      </main>
    </div>
  );
};
