import { type BindAddress, isLoopbackHost } from "./bind-address.js";
import type { ApiConfig } from "./config.js";
import { type PathBase, readPath } from "./path-setting.js";
import type { TableReader } from "./table-reader.js";

/** Reads the `[api]` table. */
export const readApi = (table: TableReader | undefined, base: PathBase): ApiConfig => {
  if (table === undefined) return { tls: undefined };
  table.rejectUnknownKeys("api");
  const proxyHost = table.string("proxy_host")?.toLowerCase();
  const others = {
    ...(proxyHost !== undefined && { proxyHost }),
    ...(table.boolean("site_partner_metrics") === false && { sitePartnerMetrics: false as const }),
  };
  return { tls: isWithoutTls(table) ? undefined : readTls(table, base), ...others };
};

/** Reads `tls_cert` and `tls_key`, which must be set together. */
export const readTls = (table: TableReader, base: PathBase): ApiConfig["tls"] => {
  const certificateFile = readPath(table, "tls_cert", base);
  const keyFile = readPath(table, "tls_key", base);
  table.require("tls_cert", 'add tls_cert = "fullchain.pem", the certificate that belongs to tls_key');
  table.require("tls_key", 'add tls_key = "privkey.pem", the private key that belongs to tls_cert');
  const isWhole = certificateFile !== undefined && keyFile !== undefined;
  return isWhole ? { certificateFile, keyFile } : undefined;
};

/**
 * Returns whether the table contains only non-TLS settings. An empty table counts as an incomplete TLS configuration.
 */
const isWithoutTls = (table: TableReader): boolean =>
  !table.has("tls_cert") && !table.has("tls_key") && (table.has("proxy_host") || table.has("site_partner_metrics"));

/**
 * Reports an error if the data API listens on a non-loopback address without TLS, because clients would send their
 * tokens unencrypted.
 */
export const checkApiTls = (root: TableReader, bindAddress: BindAddress | undefined, api: ApiConfig): void => {
  if (bindAddress === undefined || isLoopbackHost(bindAddress.host)) return;
  const table = root.table("api");
  // An incomplete `[api]` table has already been reported by `readApi`.
  if (api.tls !== undefined || (table && !isWithoutTls(table))) return;
  const { host, port } = bindAddress;
  root.wrong(
    "bindaddress",
    "tls_required",
    `the data API needs a TLS certificate, because ${host} is not a loopback address`,
    {
      help: `add [api] with tls_cert and tls_key, or use 127.0.0.1:${port} to accept only local connections`,
    },
  );
};
