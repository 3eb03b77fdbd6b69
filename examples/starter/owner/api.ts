// The requests to server/owner-api.ts.
import { useEffect, useState } from "react";
import type { DayReport } from "../server/report.ts";
import type { StockReport } from "../server/stock-report.ts";
import { Login } from "../ui/login.ts";

const REFRESH_MS = 10_000;

/** Unlike a till, the owner stays signed in only until the tab closes. */
export const login = new Login(sessionStorage);

export const useReport = (lastDay: string) => usePolled<readonly DayReport[]>(`report/${lastDay}`);

export const useStock = (search: string) => usePolled<StockReport>(`stock?${new URLSearchParams({ search })}`);

/** Keeps a response up to date. A failure replaces the figures, so that outdated figures never look current. */
const usePolled = <T>(path: string) => {
  const [state, setState] = useState<{ value?: T; problem?: string }>({});
  const [reloadCount, setReloadCount] = useState(0);
  useEffect(() => {
    let isCurrent = true;
    const load = async () => ({ value: (await (await request(path)).json()) as T });
    const refresh = async (): Promise<void> => {
      while (isCurrent) {
        const next = await load().catch((error: Error) => ({ problem: error.message }));
        if (isCurrent) setState(next);
        await new Promise((resolve) => setTimeout(resolve, REFRESH_MS));
      }
    };
    void refresh();
    return () => {
      isCurrent = false;
    };
  }, [path, reloadCount]);
  return { ...state, reload: () => setReloadCount(reloadCount + 1) };
};

export const writeOff = (day: string, shop: string, problem: string): Promise<Response> =>
  request(["write-off", day, shop, problem].map(encodeURIComponent).join("/"), "POST");

export const finishRestore = (): Promise<Response> => request("finish-restore", "POST");

/** Saves a day's lines. The file's name warns the accountant if sales may be missing. */
export const downloadLines = async ({ day, isComplete }: DayReport): Promise<void> => {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(await (await request(`lines/${day}`)).blob());
  link.download = `lines-${day}${isComplete ? "" : "-incomplete"}.csv`;
  link.click();
  URL.revokeObjectURL(link.href);
};

const request = async (path: string, method = "GET"): Promise<Response> => {
  const token = await login.getToken();
  if (!token) throw new Error("Your session has ended. Sign in again.");
  const options = { method, headers: { Authorization: `Bearer ${token}` }, signal: AbortSignal.timeout(60_000) };
  const response = await fetch(`/api/${path}`, options).catch(() => undefined);
  if (response?.ok) return response;
  const reason = (await response?.text()) || "Headquarters cannot be reached.";
  throw new Error(response?.status === 401 ? `${reason} This page needs an account with the role "owner".` : reason);
};
