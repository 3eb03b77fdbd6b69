import { acknowledgementKey } from "./acknowledgement.js";

export type Environment = Readonly<Record<string, string | undefined>>;

export interface Override {
  readonly variable: string;
  readonly value: string;
}

const overridable = [
  "db_path",
  "bindaddress",
  "adminbindpath",
  "log_level",
  "read_only",
  "area_attribute",
  "search_index_mib",
  "partial_results",
  "strict",
  acknowledgementKey,
] as const;

/**
 * Returns the settings that environment variables override, such as `CONCORDAT_LOG_LEVEL` for `log_level`. Empty
 * variables are ignored.
 */
export const overridesFrom = (environment: Environment): ReadonlyMap<string, Override> => {
  const overrides = new Map<string, Override>();
  for (const key of overridable) {
    const variable = `CONCORDAT_${key.toUpperCase()}`;
    const value = Object.hasOwn(environment, variable) ? environment[variable] : undefined;
    if (value !== undefined && value !== "") overrides.set(key, { variable, value });
  }
  return overrides;
};
