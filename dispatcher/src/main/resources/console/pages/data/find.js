// Queries an index of a view. The query is in the address.
import { call } from '../../lib/api.js';
import { showKey, textToBase64 } from '../../lib/bytes.js';
import { count, plural } from '../../lib/format.js';
import { parseValues } from '../../lib/json.js';
import { html, useState } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href, navigate } from '../../lib/router.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Table, TokenPager } from '../../lib/table.js';
import { Card, Notice } from '../../lib/ui.js';
import { ErrorMark, preview } from '../../lib/value.js';
import { ResultCondition } from '../pipelines/condition.js';

const PAGE_SIZE = 50;
const MAX_NAMED_VALUES = 10;

const FIELDS = [
  { id: 'index', label: 'Index', hint: 'Index' },
  { id: 'by', label: 'Value', hint: 'Value, or a JSON list' },
  { id: 'from', label: 'From', hint: 'From (included)' },
  { id: 'to', label: 'To', hint: 'To (excluded)' },
  { id: 'filter', label: 'Filter', hint: 'doc.price < params.max' },
  { id: 'params', label: 'Parameters', hint: '{"max": 10}' },
];

/** @param {import('./index.js').NamespaceView} props */
export function Find({ name, namespace, query }) {
  // The button reads again even if the address stays the same.
  const [submits, setSubmits] = useState(0);
  /** @param {SubmitEvent} event */
  function submit(event) {
    event.preventDefault();
    const form = new FormData(/** @type {HTMLFormElement} */ (event.currentTarget));
    const typed = [...FIELDS.map(({ id }) => id), 'reverse'].map((id) => [id, String(form.get(id) ?? '')]);
    navigate(href(['data', name], { tab: 'find', ...Object.fromEntries(typed) }));
    setSubmits(submits + 1);
  }
  function result() {
    if (!query.get('index')) {
      return html`<${Card}><${Empty} title="Enter the name of an index">The view's definition lists its indexes.<//><//>`;
    }
    const text = query.get('by');
    const by = text === null ? [] : parseValues(text);
    if (by) return html`<${Found} view=${namespace.servedAs || name} by=${by} query=${query} submits=${submits} />`;
    return html`<${Notice} tone="bad" title="The value is not a JSON list of texts, numbers or booleans">
      Write a list as <code>["NL", "BE"]</code>, and a text that begins with a bracket as <code>["[draft]"]</code>.
    <//>`;
  }
  return html`<form class="find-form" key=${query.toString()} onSubmit=${submit}>
      ${FIELDS.map(
        ({ id, label, hint }) =>
          html`<input type="search" class="mono" name=${id} aria-label=${label} placeholder=${hint}
            defaultValue=${query.get(id) ?? ''} required=${id === 'index'} spellcheck=${false} />`,
      )}
      <label><input type="checkbox" name="reverse" defaultChecked=${query.has('reverse')} /> Reverse</label>
      <button type="submit" class="primary">Find</button>
    </form>
    ${result()}`;
}

/** @param {{view: string, by: string[], query: URLSearchParams, submits: number}} props */
function Found({ view, by, query, submits }) {
  const pageToken = query.get('page') ?? '';
  const request = {
    view,
    index: query.get('index') ?? '',
    by,
    from: query.get('from') ?? undefined,
    to: query.get('to') ?? undefined,
    filter: query.get('filter') ?? '',
    params: query.get('params') ?? '',
    reverse: query.has('reverse'),
    limit: PAGE_SIZE,
    pageToken,
  };
  const page = useQuery(
    (signal) => call('byssus.views.v1.ViewService/QueryIndex', request, signal),
    [JSON.stringify(request), submits],
  );
  /** @type {import('../../lib/table.js').Column<byssus.views.v1.FoundDocument>[]} */
  const columns = [
    {
      title: 'Key',
      class: 'mono',
      cell({ partitionKey, sortKey }) {
        const key = showKey({ partitionKey: textToBase64(partitionKey), sortKey: textToBase64(sortKey) });
        return html`<a class="key" title=${key} href=${href(['data', view], { key })}>${key}</a>`;
      },
    },
    // A preview shows fewer characters than this.
    {
      title: 'Document',
      class: 'mono clip',
      cell: ({ json }) => html`<${ErrorMark} text=${json} />${preview(textToBase64(json.slice(0, 1000)))}`,
    },
  ];
  const named = by.slice(0, MAX_NAMED_VALUES).map((value) => JSON.stringify(value));
  const more = by.length - named.length;
  const note =
    by.length > 0 &&
    html`for ${plural(by.length, 'value')}: <code>${named.join(', ')}</code>${more > 0 && ` and ${count(more)} more`}`;
  return html`<${Card} title="Documents" note=${note} flush>
    <${Loaded} query=${page}>
      ${(/** @type {byssus.views.v1.FindResponse} */ { documents, nextPageToken, scanLimitReached }) => html`<div>
        <${ResultCondition} reads=${[page.data]} />
        <${Table} label="Documents" columns=${columns} rows=${documents}
          empty=${html`<${Empty} title=${pageToken || nextPageToken ? 'No documents on this page' : 'No documents match'} />`} />
        ${(pageToken || nextPageToken) && html`<${TokenPager} next=${nextPageToken}>${plural(documents.length, 'document')}${scanLimitReached && '; the scan limit was reached'}<//>`}
      </div>`}
    <//>
  <//>`;
}
