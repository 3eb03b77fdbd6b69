// A bundler may load a package several times in one process. Each copy then has its own classes and module-level
// variables, so anything that the copies must agree on is keyed by `Symbol.for`.

/**
 * Makes `instanceof type` true for the instances of every copy of the class. Subclasses do not inherit this.
 *
 * If the client uses the class, call this function after the declaration. React Native cannot compile a static block.
 */
export const brand = (type: { readonly prototype: object }, name: string): void => {
  const key = Symbol.for(`concordat.${name}`);
  Object.defineProperty(type.prototype, key, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      return this === type ? key in Object(value) : Function.prototype[Symbol.hasInstance].call(this, value);
    },
  });
};

/** Associates values with objects, like a `WeakMap` that every copy of the package can read. */
export interface HiddenProperty<Owner extends object, Value> {
  get(owner: Owner): Value | undefined;
  set(owner: Owner, value: Value | undefined): void;
}

/** Returns the accessors of a property that is not enumerated, copied or serialized with its owner. */
export const hiddenProperty = <Owner extends object, Value>(name: string): HiddenProperty<Owner, Value> => {
  const key = Symbol.for(`concordat.${name}`);
  return {
    get: (owner) => (owner as Record<symbol, Value | undefined>)[key],
    set: (owner, value) => void Object.defineProperty(owner, key, { value, configurable: true }),
  };
};

/**
 * Returns the one value with this name in the process, and creates it if necessary. Other releases see the value too, so
 * change the name when its type changes.
 */
export const processWide = <T>(name: string, create: () => T): T => {
  const registry = hiddenProperty<object, Map<string, unknown>>("registry");
  const values = registry.get(globalThis) ?? new Map<string, unknown>();
  if (!values.has(name)) registry.set(globalThis, values.set(name, create()));
  return values.get(name) as T;
};
