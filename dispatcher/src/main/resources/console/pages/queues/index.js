// The Merge queue area: `#/queues` lists the queues, `#/queues/NAME` shows one, and `#/queues/NAME/N` shows a change.
import { listDefinitions } from '../../lib/definitions.js';
import { plural } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href } from '../../lib/router.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Filter, Table } from '../../lib/table.js';
import { Card, Page } from '../../lib/ui.js';
import { ChangePage } from './change.js';
import { QueueBadge, useQueue } from './parts.js';
import { QueuePage } from './queue.js';

const REFRESH_MS = 5000;

/** @param {import('../../lib/router.js').Route} route */
export default function Queues({ path: [queue, number], query }) {
  if (queue && number) return html`<${ChangePage} queue=${queue} number=${number} />`;
  return html`<${queue ? QueuePage : QueueList} queue=${queue} query=${query} />`;
}

/** @param {{query: URLSearchParams}} props */
function QueueList({ query }) {
  const names = useQuery(
    async (signal) =>
      (await listDefinitions({ kind: 'MergeQueue' }, signal))
        .filter(({ generations }) => generations[0]?.state !== 'REMOVING')
        .map(({ name }) => name),
    [],
    REFRESH_MS,
  );
  if (names.data?.length === 1) return html`<${QueuePage} queue=${names.data[0]} query=${query} />`;
  const filter = (query.get('filter') ?? '').trim().toLowerCase();

  return html`<${Page} title="Merge queue">
    <${Loaded} query=${names}>
      ${(/** @type {string[]} */ all) =>
        all.length > 0
          ? html`<${Card} title="Queues" actions=${html`<${Filter} label="Filter by name" />`} flush>
              <${Table} label="Queues" columns=${COLUMNS} rows=${all.filter((name) => name.includes(filter))} pageSize=${15}
                parameter="page" rowKey=${String} empty=${html`<${Empty} title="No queue matches the filter" />`} />
            <//>`
          : html`<${Card}><${Empty} title="No merge queues" command="byssus apply -f FILE">
              A definition of the kind MergeQueue lands commits on a git branch after their checks have passed.
            <//><//>`}
    <//>
  <//>`;
}

/** @param {{queue: string}} props */
function Summary({ queue }) {
  const { data, error } = useQueue(queue, 0, REFRESH_MS);
  if (error) return html`<span class="text-bad">${error.message}</span>`;
  if (!data) return null;
  const figures = [
    data.settings?.branch,
    `${plural(data.waitingTotal, 'change')} waiting`,
    plural(data.workers.length, 'worker'),
  ];
  return html`<span class="row"><${QueueBadge} status=${data} />${figures.filter(Boolean).join(' · ')}</span>`;
}

/** @type {import('../../lib/table.js').Column<string>[]} */
const COLUMNS = [
  { title: 'Queue', class: 'nowrap', cell: (name) => html`<a href=${href(['queues', name])}>${name}</a>` },
  { title: 'Status', class: 'clip', cell: (name) => html`<${Summary} queue=${name} />` },
];
