// Queries an index of a view. The query is in the address.
import { call } from '../../lib/api.js';
import { showKey, textToBase64 } from '../../lib/bytes.js';
import { plural } from '../../lib/format.js';
import { html, useState } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href, navigate } from '../../lib/router.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Table, TokenPager } from '../../lib/table.js';
import { Card } from '../../lib/ui.js';
import { preview } from '../../lib/value.js';

const PAGE_SIZE = 50;

const FIELDS = [
  { id: 'index', label: 'Index', hint: 'Index' },
  { id: 'by', label: 'Value', hint: 'Value, or a JSON list' },
  { id: 'from', label: 'From', hint: 'From (included)' },
  { id: 'to', label: 'To', hint: 'To (excluded)' },
  { id: 'filter', label: 'Filter', hint: 'doc.price < params.max' },
  { id: 'params', label: 'Parameters', hint: '{"max": 10}' },
];

// An item of a JSON list. JSON.parse would round long numbers.
const ITEM = /"(?:[^"\\]|\\.)*"|[^\s,[\]]+/g;

/** The values of 'by': the items of a JSON list, or else the text itself. @param {string | null} text */
function values(text) {
  try {
    if (text && Array.isArray(JSON.parse(text))) {
      return (text.match(ITEM) ?? []).map((item) => (item.startsWith('"') ? String(JSON.parse(item)) : item));
    }
  } catch {
    // It is one value.
  }
  return text === null ? [] : [text];
}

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
  return html`<form class="find-form" key=${query.toString()} onSubmit=${submit}>
      ${FIELDS.map(
        ({ id, label, hint }) =>
          html`<input type="search" class="mono" name=${id} aria-label=${label} placeholder=${hint}
            defaultValue=${query.get(id) ?? ''} required=${id === 'index'} spellcheck=${false} />`,
      )}
      <label><input type="checkbox" name="reverse" defaultChecked=${query.has('reverse')} /> Reverse</label>
      <button type="submit" class="primary">Find</button>
    </form>
    ${
      query.get('index')
        ? html`<${Found} view=${namespace.servedAs || name} query=${query} submits=${submits} />`
        : html`<${Card}><${Empty} title="Enter the name of an index">The view's definition lists its indexes.<//><//>`
    }`;
}

/** @param {{view: string, query: URLSearchParams, submits: number}} props */
function Found({ view, query, submits }) {
  const pageToken = query.get('page') ?? '';
  const request = {
    view,
    index: query.get('index') ?? '',
    by: values(query.get('by')),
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
    { title: 'Document', class: 'mono clip', cell: ({ json }) => preview(textToBase64(json.slice(0, 1000))) },
  ];
  return html`<${Card} title="Documents" flush>
    <${Loaded} query=${page}>
      ${(/** @type {byssus.views.v1.FindResponse} */ { documents, nextPageToken, scanLimitReached }) => html`<div>
        <${Table} label="Documents" columns=${columns} rows=${documents}
          empty=${html`<${Empty} title=${pageToken || nextPageToken ? 'No documents on this page' : 'No documents match'} />`} />
        ${(pageToken || nextPageToken) && html`<${TokenPager} next=${nextPageToken}>${plural(documents.length, 'document')}${scanLimitReached && '; the scan limit was reached'}<//>`}
      </div>`}
    <//>
  <//>`;
}
