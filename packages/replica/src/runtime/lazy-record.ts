/**
 * Returns an object with a property for each key of `sources`. A property's value is created on first use, so the cost
 * of the object does not depend on the number of keys.
 */
export const lazyRecord = <Source, Value>(
  sources: ReadonlyMap<string, Source>,
  create: (source: Source) => Value,
): Readonly<Record<string, Value>> => {
  const values: Record<string, Value> = {};
  const withValue = (name: string | symbol): typeof values => {
    const source = Object.hasOwn(values, name) ? undefined : sources.get(name as string);
    if (source === undefined) return values;
    const property = { value: create(source), enumerable: true, writable: true, configurable: true };
    return Object.defineProperty(values, name, property);
  };
  return new Proxy(values, {
    get: (_, name) => withValue(name)[name as string],
    has: (_, name) => name in withValue(name),
    getOwnPropertyDescriptor: (_, name) => Object.getOwnPropertyDescriptor(withValue(name), name),
    ownKeys: () => [...new Set([...sources.keys(), ...Reflect.ownKeys(values)])],
    preventExtensions: () => {
      for (const name of sources.keys()) withValue(name);
      return Reflect.preventExtensions(values);
    },
  });
};
