import { Action, Actions } from "../parts/actions.tsx";
import { signIn } from "../session.ts";
import { useUpdates } from "../use-updates.ts";

/** The screen for a till without a cashier, or after a failure. */
export const Welcome = ({ problem }: { problem?: string }) => {
  useUpdates({ isIdle: true });
  return (
    <main className="welcome">
      <img src="/icon.svg" alt="" />
      <h1>Open the till</h1>
      {problem ? (
        <p role="alert">{problem}</p>
      ) : (
        <p>Once you have signed in, you can sell with or without a network.</p>
      )}
      <Actions>
        {problem && <Action work={async () => location.reload()}>Reload</Action>}
        <Action work={() => signIn()}>Sign in</Action>
      </Actions>
    </main>
  );
};
