// What a view shows instead of its data: while it loads, if it fails, and if there is none.
import { ApiError } from './api.js';
import { Icon } from './icon.js';
import { html } from './preact.js';
import { Command, Notice } from './ui.js';

/** @typedef {import('preact').ComponentChildren} Children */

/**
 * Renders a query's data with the function that is its child. If a refresh fails, the previous data is dimmed.
 * @template T
 * @param {{query: import('./query.js').Query<T>, children: (data: T) => Children}} props
 */
export function Loaded({ query: { data, error, reload }, children }) {
  if (data === undefined) {
    if (error) return html`<${ErrorState} error=${error} retry=${reload} />`;
    return html`<div class="loading" role="status" aria-busy="true">Loading…</div>`;
  }
  return html`${error && html`<${Notice} tone="warn" title="This data is out of date">${error.message}<//>`}
    <div class=${error ? 'stack stale' : 'stack'}>${children(data)}</div>`;
}

/**
 * An empty state, with the command that fills it.
 * @param {{title: string, command?: string, children?: Children}} props
 */
export function Empty({ title, command, children }) {
  return html`<div class="empty">
    <h3>${title}</h3>
    ${children && html`<p>${children}</p>`}
    ${command && html`<${Command} text=${command} />`}
  </div>`;
}

/**
 * Replaces a view for which the caller lacks a permission.
 * @param {{permission: string}} props such as `describe cluster`
 */
export function Forbidden({ permission }) {
  return html`<div class="empty">
    <${Icon} name="lock" />
    <h3>Permission required</h3>
    <p>This view needs the permission <code>${permission}</code>. An administrator can add it to one of your roles.</p>
  </div>`;
}

/** @param {{error: Error, retry?: () => void}} props */
export function ErrorState({ error, retry }) {
  const code = error instanceof ApiError ? error.code : '';
  const title = { permission_denied: 'Permission required', not_found: 'Not found' }[code] ?? 'Cannot load this view';
  return html`<div class="empty" role="alert">
    <${Icon} name=${code === 'permission_denied' ? 'lock' : 'warn'} />
    <h3>${title}</h3>
    <p>${error.message}</p>
    ${retry && html`<button type="button" onClick=${retry}>Try again</button>`}
  </div>`;
}
