// The busiest namespaces and callers, and the Traffic tab of one namespace.
import { call } from '../../lib/api.js';
import { showKey } from '../../lib/bytes.js';
import { duration, rate, size } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href } from '../../lib/router.js';
import { may } from '../../lib/session.js';
import { Empty, Forbidden, Loaded } from '../../lib/states.js';
import { Table } from '../../lib/table.js';
import { TrafficCharts } from '../../lib/traffic.js';
import { Card } from '../../lib/ui.js';

/**
 * @typedef {byssus.admin.v1.NamespaceTraffic} Load
 * @typedef {byssus.admin.v1.CallerTraffic & {namespace: string}} CallerLoad
 * @typedef {byssus.admin.v1.HotKey} HotKey
 */

const REFRESH_MS = 5000;
const MAX_BUSIEST = 10;

/** @type {(load: Load, figure: 'perSecond' | 'bytesPerSecond' | 'failedPerSecond') => number} */
const both = ({ reads, writes }, figure) => (reads?.[figure] ?? 0) + (writes?.[figure] ?? 0);

/** @param {byssus.admin.v1.Traffic} [traffic] */
const p99 = (traffic) => (traffic?.p99Ms === undefined ? '–' : duration(traffic.p99Ms));

/** @param {{namespace: string}} row */
const namespaceLink = ({ namespace }) =>
  namespace.startsWith('(')
    ? html`<span class="muted">${namespace}</span>`
    : html`<a href=${href(['data', namespace], { tab: 'traffic' })}><b>${namespace}</b></a>`;

/** @type {import('../../lib/table.js').Column<CallerLoad>[]} */
const CALLER_COLUMNS = [
  {
    title: 'Caller',
    cell: ({ caller }) =>
      caller === '(other)' ? html`<span class="muted">${caller}</span>` : html`<code>${caller}</code>`,
  },
  { title: 'Namespace', cell: namespaceLink },
  { title: 'Units', class: 'number', cell: (load) => rate(load.unitsPerSecond) },
  { title: 'Reads', class: 'number', cell: (load) => rate(load.readsPerSecond) },
  { title: 'Writes', class: 'number', cell: (load) => rate(load.writesPerSecond) },
  { title: 'Throttled', class: 'number', cell: (load) => rate(load.throttledPerSecond) },
];

/** @type {import('../../lib/table.js').Column<Load>[]} */
const LOAD_COLUMNS = [
  { title: 'Namespace', cell: namespaceLink },
  { title: 'Reads', class: 'number', cell: ({ reads }) => rate(reads?.perSecond ?? 0) },
  { title: 'Read p99', class: 'number', cell: ({ reads }) => p99(reads) },
  { title: 'Writes', class: 'number', cell: ({ writes }) => rate(writes?.perSecond ?? 0) },
  { title: 'Write p99', class: 'number', cell: ({ writes }) => p99(writes) },
  { title: 'Bytes', class: 'number', cell: (load) => `${size(Math.round(both(load, 'bytesPerSecond')))}/s` },
  { title: 'Failed', class: 'number', cell: (load) => rate(both(load, 'failedPerSecond')) },
  { title: 'Throttled', class: 'number', cell: (load) => rate(load.throttledPerSecond) },
];

/** @type {import('../../lib/table.js').Column<HotKey>[]} */
const KEY_COLUMNS = [
  { title: 'Partition key', cell: ({ partitionKey }) => html`<code>${showKey({ partitionKey, sortKey: '' })}</code>` },
  { title: 'Share of requests', class: 'number', cell: ({ share }) => `${(100 * share).toFixed(1)}%` },
];

/** @param {{only?: string}} props Shows nothing without traffic; the charts beside it report errors. */
export function Busiest({ only }) {
  const list = useQuery(
    (signal) => call('byssus.admin.v1.AdminService/ListNamespaceTraffic', {}, signal),
    [],
    REFRESH_MS,
  );
  const rows = (list.data?.namespaces ?? []).filter((load) =>
    only ? load.namespace === only : both(load, 'perSecond') > 0,
  );
  if (list.error || rows.length === 0) return null;
  const title = only ? 'Load' : 'Busiest namespaces';
  return html`<${Card} title=${title} note="average of the last minute" flush>
    <${Table} label=${title} columns=${LOAD_COLUMNS} rows=${rows.slice(0, MAX_BUSIEST)} rowKey=${(/** @type {Load} */ load) => load.namespace} />
  <//>
  <${Callers} loads=${rows} all=${Boolean(only)} />`;
}

/** @param {{loads: Load[], all: boolean}} props */
function Callers({ loads, all }) {
  const rows = loads
    .flatMap(({ namespace, callers }) => callers.map((caller) => ({ ...caller, namespace })))
    .sort((a, b) => b.unitsPerSecond - a.unitsPerSecond);
  if (rows.length === 0) return null;
  return html`<${Card} title="Busiest callers" note="average of the last minute, including refused requests" flush>
    <${Table} label="Busiest callers" columns=${CALLER_COLUMNS} rows=${all ? rows : rows.slice(0, MAX_BUSIEST)}
      rowKey=${(/** @type {CallerLoad} */ load) => `${load.namespace} ${load.caller}`} />
  <//>`;
}

/** @param {import('./index.js').NamespaceView} props */
export function Traffic({ name }) {
  const traffic = useQuery(
    (signal) => call('byssus.admin.v1.AdminService/GetNamespaceTraffic', { namespace: name }, signal),
    [name],
    REFRESH_MS,
  );
  /** @param {byssus.admin.v1.GetNamespaceTrafficResponse} data */
  const charts = (data) =>
    data.samples.length > 0
      ? html`<${TrafficCharts} traffic=${data} timed="including waits for the quota" />`
      : html`<${Card}><${Empty} title="No samples">The namespace is new, internal, or not among the 256 busiest.<//><//>`;
  return html`<${Busiest} only=${name} />
    <${Loaded} query=${traffic}>${charts}<//>
    <${Card} title="Hottest keys" note="sampled in the last minute" flush>
      ${may('READ', `namespace/${name}`) ? html`<${HotKeys} name=${name} />` : html`<${Forbidden} permission="read namespace/${name}" />`}
    <//>`;
}

/** @param {{name: string}} props */
function HotKeys({ name }) {
  const hot = useQuery(
    (signal) => call('byssus.admin.v1.AdminService/ListHotKeys', { namespace: name }, signal),
    [name],
    REFRESH_MS,
  );
  return html`<${Loaded} query=${hot}>
    ${(/** @type {byssus.admin.v1.ListHotKeysResponse} */ { keys }) =>
      html`<${Table} label="Hottest keys" columns=${KEY_COLUMNS} rows=${keys} empty=${html`<${Empty} title="No key stands out" />`}
        rowKey=${(/** @type {HotKey} */ key) => key.partitionKey} />`}
  <//>`;
}
