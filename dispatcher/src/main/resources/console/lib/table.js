import { count } from './format.js';
import { html, useState } from './preact.js';
import { replaceParameters, route } from './router.js';

/** @typedef {import('preact').ComponentChildren} Children */

const MAX_REMEMBERED_PAGES = 1000;
/** @type {Map<string, string>} */
const previousTokens = new Map();

/**
 * A column. Its `class` is any of `number` (aligned right), `mono`, `nowrap` and `clip` (one line that takes the
 * remaining width).
 * @template T
 * @typedef {{title: string, cell: (row: T) => Children, class?: string}} Column
 */

/**
 * A table that renders one page of its rows. With `parameter`, the page number is part of the address.
 * @template T
 * @param {{label: string, columns: Column<T>[], rows: T[], rowKey?: (row: T) => string | number,
 *     selected?: (row: T) => boolean, empty?: Children, pageSize?: number, parameter?: string}} props
 */
export function Table({ label, columns, rows, rowKey, selected, empty, pageSize = 50, parameter }) {
  const [localPage, setLocalPage] = useState(1);
  if (rows.length === 0 && empty) return empty;
  const pages = Math.max(1, Math.ceil(rows.length / pageSize));
  const wanted = parameter ? Number.parseInt(route.value.query.get(parameter) ?? '', 10) || 1 : localPage;
  const page = Math.min(Math.max(wanted, 1), pages);
  const start = (page - 1) * pageSize;
  const shown = rows.slice(start, start + pageSize);
  /** @param {number} to */
  const turnTo = (to) => () => (parameter ? replaceParameters({ [parameter]: to > 1 ? to : '' }) : setLocalPage(to));

  return html`<div class="table-frame">
    <div class="table-scroll">
      <table aria-label=${label}>
        <thead><tr>${columns.map((column) => html`<th scope="col" class=${column.class}>${column.title}</th>`)}</tr></thead>
        <tbody>
          ${shown.map(
            (row) => html`<tr key=${rowKey?.(row)} class=${selected?.(row) ? 'selected' : undefined}>
              ${columns.map((column) => html`<td class=${column.class}>${column.cell(row)}</td>`)}
            </tr>`,
          )}
        </tbody>
      </table>
    </div>
    ${
      pages > 1 &&
      html`<${Pager} previous=${page > 1 && turnTo(page - 1)} next=${page < pages && turnTo(page + 1)}>
        ${count(start + 1)}–${count(start + shown.length)} of ${count(rows.length)}
      <//>`
    }
  </div>`;
}

/**
 * The buttons below a list. A button without a function is disabled.
 * @param {{previous?: (() => void) | false, next?: (() => void) | false, previousText?: string, children?: Children}} props
 */
export function Pager({ previous, next, previousText = 'Previous', children }) {
  return html`<div class="pager">
    <span class="muted">${children}</span>
    <button type="button" disabled=${!previous} onClick=${previous || undefined}>${previousText}</button>
    <button type="button" disabled=${!next} onClick=${next || undefined}>Next</button>
  </div>`;
}

/**
 * The buttons below a list that the API pages. The page token is the address's parameter `page`. A token leads only
 * forwards, so on a page that was opened by its address, the first button returns to the first page.
 * @param {{next: string, children?: Children}} props
 */
export function TokenPager({ next, children }) {
  const current = route.value.query.get('page') ?? '';
  const previous = previousTokens.get(current);
  function forwards() {
    if (previousTokens.size >= MAX_REMEMBERED_PAGES) previousTokens.clear();
    previousTokens.set(next, current);
    replaceParameters({ page: next });
  }
  return html`<${Pager} previous=${current !== '' && (() => replaceParameters({ page: previous }))} next=${next !== '' && forwards}
    previousText=${current && previous === undefined ? 'First' : 'Previous'}>${children}<//>`;
}

/**
 * A search field whose text is a parameter of the address. Typing clears the parameter `resets`. The key `/` focuses it.
 * @param {{label: string, parameter?: string, resets?: string}} props
 */
export function Filter({ label, parameter = 'filter', resets = 'page' }) {
  /** @param {{currentTarget: HTMLInputElement}} event */
  const onInput = (event) => replaceParameters({ [parameter]: event.currentTarget.value, [resets]: '' });
  const value = route.value.query.get(parameter) ?? '';
  return html`<input type="search" aria-label=${label} placeholder=${label} value=${value} onInput=${onInput} />`;
}
