import type { ReactNode } from "react";
import { Action, Actions } from "./actions.tsx";

/** The frame of the screens that precede the application. */
export const Welcome = ({ title, children }: { title: string; children: ReactNode }) => (
  <main className="welcome">
    <img src="/icon.svg" alt="" />
    <h1>{title}</h1>
    {children}
  </main>
);

export const Failure = ({ error }: { error: unknown }) => (
  <Welcome title="That did not work">
    <p role="alert">{error instanceof Error ? error.message : String(error)}</p>
    <Actions>
      <Action work={async () => location.reload()}>Reload</Action>
    </Actions>
  </Welcome>
);
