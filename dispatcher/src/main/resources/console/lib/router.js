// The address of a view is in the fragment, as in `#/data/NAME?tab=changes`, so the dispatcher serves one page.
import { Cell } from './cell.js';
import { href } from './href.js';

export { href };

/**
 * The properties of an area's page. `path` holds the decoded segments after the area's own.
 * @typedef {{path: string[], query: URLSearchParams}} Route
 * @typedef {Record<string, string | number | null | undefined>} Parameters
 */

/** The current address; the first segment of its path is the area. */
export const route = new Cell(parse());
addEventListener('hashchange', () => route.set(parse()));

/** @returns {Route} */
function parse() {
  const [, path = '', query = ''] = /^#?\/?([^?]*)\??(.*)$/.exec(location.hash) ?? [];
  return { path: path.split('/').filter(Boolean).map(decode), query: new URLSearchParams(query) };
}

/** @param {string} segment */
function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

/**
 * Returns the current address with some parameters changed.
 * @param {Parameters} parameters
 */
export function hrefWith(parameters) {
  return href(route.value.path, { ...Object.fromEntries(route.value.query), ...parameters });
}

/**
 * Opens an address.
 * @param {string} address
 */
export function navigate(address) {
  location.hash = address;
}

/**
 * Changes parameters of the current address without adding a history entry, as a filter field does.
 * @param {Parameters} parameters
 */
export function replaceParameters(parameters) {
  history.replaceState(null, '', hrefWith(parameters));
  route.set(parse());
}
