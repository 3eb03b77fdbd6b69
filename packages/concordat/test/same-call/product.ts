import * as client from "@concordat/client";
import * as http from "@concordat/http-api";
import * as imports from "@concordat/import";
import * as importFile from "@concordat/import/file";
import * as replica from "@concordat/replica";
import * as storage from "@concordat/storage";
import * as sync from "@concordat/sync";
import type { Values } from "./model/values.js";

/** The packages of this build, under the names that the libraries of a released fixture have. */
export const THIS_BUILD = { client, http, imports, importFile, replica, storage, sync };

/** One version of Concordat. */
export type Product = typeof THIS_BUILD;

const productsByNode = new WeakMap<object, Product>();

export const rememberProduct = (node: object, product: Product): void => void productsByNode.set(node, product);

/** Returns the version that has opened a node, because the HTTP API and the import accept only their own version. */
export const productOf = (node: object): Product => productsByNode.get(node) ?? THIS_BUILD;

/**
 * Converts the model's changes, in which `undefined` removes a value, for a version. Version 2.0 has no `REMOVE`, and
 * gets `undefined`.
 */
export const changesFor = ({ replica }: Product, values: Values = {}): Values =>
  Object.fromEntries(
    Object.entries(values).map(([name, value]) => [name, value === undefined ? replica.REMOVE : value]),
  );
