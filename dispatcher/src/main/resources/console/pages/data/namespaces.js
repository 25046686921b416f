import { call } from '../../lib/api.js';
import { count, plural } from '../../lib/format.js';
import { html, useRef } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href, replaceParameters } from '../../lib/router.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Filter, Table, TokenPager } from '../../lib/table.js';
import { Badge, Card, Page } from '../../lib/ui.js';
import { diskSize, estimate, StorageUse, ThroughputUse } from './usage.js';

/** @typedef {byssus.admin.v1.Namespace} Namespace */

const PAGE_SIZE = 50;
const TYPING_PAUSE_MS = 150;

/** @param {{query: URLSearchParams}} props */
export function Namespaces({ query }) {
  const nameContains = (query.get('filter') ?? '').trim().toLowerCase();
  const pageToken = query.get('page') ?? '';
  const system = query.has('system');
  const request = { nameContains, excludeSystem: !system, pageSize: PAGE_SIZE, pageToken };
  const inputs = [nameContains, system, pageToken];
  const lastFilter = useRef(nameContains);
  const list = useQuery(
    async (signal) => {
      if (lastFilter.current !== nameContains) await new Promise((resolve) => setTimeout(resolve, TYPING_PAUSE_MS));
      lastFilter.current = nameContains;
      return call('byssus.admin.v1.AdminService/ListNamespaces', request, signal);
    },
    inputs,
    10_000,
  );
  // Sizes take longer than names, because every server is asked for them.
  const listed = list.data !== undefined;
  const measured = useQuery(
    async (signal) =>
      listed ? call('byssus.admin.v1.AdminService/ListNamespaces', { ...request, withUsage: true }, signal) : undefined,
    [...inputs, listed],
    5000,
  );

  const actions = html`<label class="system-switch">
      <input type="checkbox" name="system" checked=${system} onChange=${() => replaceParameters({ system: system ? '' : 'yes', page: '' })} /> System namespaces
    </label>
    <${Filter} label="Filter by name" />`;
  const empty = nameContains
    ? html`<${Empty} title="No namespace matches the filter" />`
    : html`<${Empty} title="No namespaces yet" command="byssus namespaces create readings">
        A namespace is a table of records. This list shows those that you may describe.
      <//>`;

  return html`<${Page} title="Data">
    <${Card} title="Namespaces" note=${list.data && count(list.data.total)} actions=${actions} flush>
      <${Loaded} query=${{ ...list, error: list.error ?? measured.error }}>
        ${(/** @type {byssus.admin.v1.ListNamespacesResponse} */ { namespaces, nextPageToken, total }) => html`<div>
          <${Table} label="Namespaces" columns=${columns(measured.data?.usage ?? {})} rows=${namespaces} empty=${empty}
            rowKey=${(/** @type {Namespace} */ row) => row.namespaceId} />
          ${(pageToken || nextPageToken) && html`<${TokenPager} next=${nextPageToken}>${namespaces.length} of ${plural(total, 'namespace')}<//>`}
        </div>`}
      <//>
    <//>
  <//>`;
}

/**
 * @param {byssus.admin.v1.ListNamespacesResponse['usage']} usage
 * @returns {import('../../lib/table.js').Column<Namespace>[]}
 */
function columns(usage) {
  /** @param {Namespace} namespace */
  const sizes = (namespace) => usage[namespace.namespaceId]?.sizes;
  return [
    {
      title: 'Name',
      cell({ servedAs, spec }) {
        const name = servedAs || (spec?.name ?? '');
        return html`<div class="row">
          <a href=${href(['data', name])}><b>${name}</b></a>
          ${servedAs && html`<${Badge} title="A definition writes this namespace">Derived<//>`}
        </div>`;
      },
    },
    {
      title: 'Records (estimate)',
      class: 'number',
      cell: (row) => estimate(sizes(row), (known) => count(known.recordsEstimate)),
    },
    {
      title: 'Size of one copy (estimate)',
      class: 'number gap',
      cell: (row) => estimate(sizes(row), diskSize),
    },
    {
      title: 'Throughput quota',
      class: 'nowrap',
      cell: ({ quota, namespaceId }) =>
        html`<${ThroughputUse} quota=${quota} usage=${usage[namespaceId]?.quotaUsage} />`,
    },
    {
      title: 'Storage quota',
      class: 'nowrap',
      cell: (row) => html`<${StorageUse} quota=${row.quota} sizes=${sizes(row)} />`,
    },
  ];
}
