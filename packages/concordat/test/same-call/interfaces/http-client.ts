import { productOf } from "../product.js";
import { asReplica, type Node } from "../world.js";

/** Sends a request to a path below `/v1`, and returns the response's body. Throws unless the request succeeds. */
export type Send = (method: string, path: string, body?: unknown) => Promise<string>;

export const httpClientOf = (node: Node): Send => {
  const api = productOf(node).http.createApi({ access: "unchecked", replica: asReplica(node), version: "1.0.0" });
  return async (method, path, body) => {
    const init = { method, headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
    const response = await api.fetch(new Request(`http://localhost/v1${path}`, init));
    const text = await response.text();
    if (response.ok) return text;
    const error = new Error(`${method} ${path} ${init.body ?? ""} answered ${response.status}: ${text}`);
    throw response.status < 500 ? Object.assign(error, { code: response.status }) : error;
  };
};
