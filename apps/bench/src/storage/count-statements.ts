import type pg from "pg";

/** Reports each statement that any client of this copy of `pg` sends, until the returned function is called. */
export const countStatements = ({ Client }: Pick<typeof pg, "Client">, onStatement: () => void): (() => void) => {
  const { query } = Client.prototype;
  Client.prototype.query = new Proxy(query, {
    apply: (target, client, inputs) => {
      onStatement();
      return Reflect.apply(target, client, inputs);
    },
  });
  return () => {
    Client.prototype.query = query;
  };
};
