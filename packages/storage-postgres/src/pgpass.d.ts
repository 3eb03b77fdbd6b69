declare module "pgpass" {
  /** Passes the password for the `host`, `port`, `database` and `user` of `connection` to `onResult`. */
  function pgpass(connection: object, onResult: (password: string | undefined) => void): void;
  export = pgpass;
}
