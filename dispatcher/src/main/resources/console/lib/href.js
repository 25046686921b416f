// Builds addresses. Unlike the router, it also loads outside a browser.

/**
 * Returns the address of a view. Empty parameters are omitted.
 * @param {(string | number)[]} path
 * @param {import('./router.js').Parameters} parameters
 */
export function href(path, parameters = {}) {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) {
    if (value || value === 0) query.set(name, `${value}`);
  }
  return `#/${path.map(encodeURIComponent).join('/')}${query.size ? `?${query}` : ''}`;
}
