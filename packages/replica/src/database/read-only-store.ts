import type { Store } from "@concordat/storage";

/** Returns a view of `store` in which every commit rejects with `reason`. */
export const readOnlyStore = (store: Store, reason: unknown): Store =>
  new Proxy(store, {
    get: (target, name) => {
      if (name === "commit") return () => Promise.reject(reason);
      const member: unknown = Reflect.get(target, name);
      return typeof member === "function" ? member.bind(target) : member;
    },
  });
