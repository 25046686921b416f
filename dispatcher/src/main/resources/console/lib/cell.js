import { useLayoutEffect, useState } from './preact.js';

/**
 * A value outside the component tree that components can subscribe to.
 * @template T
 */
export class Cell {
  /** @type {Set<() => void>} */
  #listeners = new Set();

  /** @param {T} value */
  constructor(value) {
    this.value = value;
  }

  /** @param {T} value */
  set(value) {
    this.value = value;
    for (const listener of this.#listeners) listener();
  }

  /** A hook that returns the value, and renders the component again when the value changes. */
  use() {
    const [, setRevision] = useState(0);
    useLayoutEffect(() => {
      const listener = () => setRevision((revision) => revision + 1);
      this.#listeners.add(listener);
      return () => void this.#listeners.delete(listener);
    }, []);
    return this.value;
  }
}
