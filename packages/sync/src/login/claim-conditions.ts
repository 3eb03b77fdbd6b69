import { mapPlaceholders } from "@concordat/config/internal";
import type { Claims } from "./key-set.js";
import { Refusal } from "./refusal.js";

/** The times in a rule move in steps, so that the cache can keep the entries that the rule has selected. */
const STEP_MS = 60_000;

const SINGLE_OPERATORS = ["eq", "ne", "gt", "gte", "lt", "lte", "startsWith", "contains", "present"];

/** The values that the placeholders of a rule's `where` stand for. */
export interface PlaceholderValues {
  readonly user: string;
  readonly match: string;
  readonly claims: Claims;
  readonly nowMs: number;
}

/**
 * Replaces the placeholders in a rule's `where`. A claim with several values matches any of them.
 *
 * @throws Refusal if the token lacks a claim, or if the claim holds an object, which could pass for a condition.
 */
export const fillConditions = (where: unknown, { claims, match, nowMs, user }: PlaceholderValues): unknown =>
  mapPlaceholders(where, (placeholder, key) => {
    if (placeholder.kind === "user") return user;
    if (placeholder.kind === "match") return match;
    // biome-ignore lint/style/noRestrictedGlobals: this converts a time, and reads no clock.
    if (placeholder.kind === "time") return new Date(nowMs - (nowMs % STEP_MS) - placeholder.agoMs);
    const value = Object.hasOwn(claims, placeholder.name) ? claims[placeholder.name] : undefined;
    const values: unknown[] = [value].flat();
    if (!values.every((one) => one !== "" && isComparable(one)))
      throw new Refusal(
        "unreadable_claim",
        `The token's claim ${JSON.stringify(placeholder.name)} is missing, or has a value that a rule cannot compare. Make the issuer send strings, booleans or numbers below 2^53.`,
      );
    if (key === "in") return values;
    if (!Array.isArray(value)) return value;
    if (key !== undefined && !SINGLE_OPERATORS.includes(key)) return { in: values };
    throw new Refusal(
      "unreadable_claim",
      `The token's claim ${JSON.stringify(placeholder.name)} has several values, but a rule needs one value. Use the operator "in".`,
    );
  });

/** A number beyond the safe range has been rounded, and could name somebody else's area. */
export const isComparable = (value: unknown): boolean =>
  typeof value === "number" ? Math.abs(value) <= Number.MAX_SAFE_INTEGER : ["string", "boolean"].includes(typeof value);
