import { useState } from "react";

export const Login = ({ onLogin }) => {
  const [error, setError] = useState();
  const submit = async (event) => {
    event.preventDefault();
    const body = JSON.stringify(Object.fromEntries(new FormData(event.target)));
    const response = await fetch("/session", { method: "POST", body }).catch(() => undefined);
    if (response?.ok) onLogin(await response.json());
    else setError(response ? "The name or the password is wrong." : "You need a connection to log in.");
  };
  return (
    <form className="login" onSubmit={submit}>
      <h1>Task board</h1>
      <p>Log in as ann, bob or cleo. The password is demo.</p>
      <label>
        Name <input name="user" autoComplete="username" autoCapitalize="none" required />
      </label>
      <label>
        Password <input name="password" type="password" autoComplete="current-password" required />
      </label>
      {error && <p role="alert">{error}</p>}
      <button type="submit" className="primary">
        Log in
      </button>
    </form>
  );
};
