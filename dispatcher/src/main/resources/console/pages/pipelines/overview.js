// All definitions, as a graph or a table, below the problems that make data stale.
import { listDefinitions } from '../../lib/definitions.js';
import { count, plural, rate } from '../../lib/format.js';
import { html, useMemo } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href, hrefWith, navigate, replaceParameters } from '../../lib/router.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Filter, Table } from '../../lib/table.js';
import { Badge, Card, Page, Segmented } from '../../lib/ui.js';
import { Graph } from './graph.js';
import { assess, keyOf, lagText } from './health.js';
import { lineage, nodesOf } from './nodes.js';
import { explain, ProblemNotice, StateBadge } from './problems.js';

/** @typedef {import('./health.js').Health} Health */

const REFRESH_MS = 2000;
const SUMMARY_MS = 5000;
const MAX_NOTICES = 3;
const MAX_HEALTHY = 5;

/** @param {{query: URLSearchParams}} props */
export function Overview({ query }) {
  const all = useQuery(async (signal) => assess(await listDefinitions({ withStatus: true }, signal)), [], REFRESH_MS);
  const actions = html`<button type="button" onClick=${() => navigate(href(['pipelines', 'edit']))}>New definition</button>`;
  return html`<${Page} title="Pipelines" badge=${all.data && summary(all.data)} actions=${actions}>
    <${Loaded} query=${all}>
      ${(/** @type {Health[]} */ data) =>
        data.length > 0
          ? html`<${Problems} all=${data} /><${Definitions} all=${data} query=${query} />`
          : html`<${Card}><${Empty} title="No definitions" command="byssus apply -f FILE">
              A definition is a YAML document that declares a change source, view, signal, sink or merge queue.
            <//><//>`}
    <//>
  <//>`;
}

/** The definitions for the console's first page, those with problems first. It is empty if there are none. */
export function PipelineSummary() {
  const all = useQuery(async (signal) => assess(await listDefinitions({ withStatus: true }, signal)), [], SUMMARY_MS);
  if (all.error || !all.data?.length) return null;
  const affected = all.data.filter(needsAttention);
  const rows = affected.length > 0 ? affected : all.data.slice(0, MAX_HEALTHY);
  const actions = html`${summary(all.data)} <a href=${href(['pipelines'])}>Show ${plural(all.data.length, 'definition')}</a>`;
  return html`<${Card} title="Pipelines" actions=${actions} flush>
    <${Table} label="Pipelines" columns=${COLUMNS} rows=${rows} parameter="pipelines"
      rowKey=${(/** @type {Health} */ { definition }) => keyOf(definition)} />
  <//>`;
}

/** @param {{tone: string}} item */
const needsAttention = ({ tone }) => tone === 'bad' || tone === 'warn';

/** @param {Health[]} all */
function summary(all) {
  if (all.length === 0) return null;
  const affected = all.filter(needsAttention).length;
  const warnings = all.flatMap((health) => health.warnings).length;
  if (affected === 0 && warnings > 0) return html`<${Badge} tone="warn">${plural(warnings, 'warning')}<//>`;
  if (affected === 0) return html`<${Badge} tone="ok">No problems<//>`;
  const tone = all.some((health) => health.tone === 'bad') ? 'bad' : 'warn';
  return html`<${Badge} tone=${tone}>${count(affected)} of ${plural(all.length, 'definition')} affected<//>`;
}

/**
 * Shows the problems that affect the most definitions.
 * @param {{all: Health[]}} props
 */
function Problems({ all }) {
  const problems = all
    .flatMap((health) => health.problems)
    .map((problem) => ({ problem, affected: all.filter(({ causes }) => causes.includes(problem)).length }))
    .sort((a, b) => b.affected - a.affected || a.problem.tone.localeCompare(b.problem.tone));
  const more = problems.length - MAX_NOTICES;
  return html`${problems.slice(0, MAX_NOTICES).map((props) => html`<${ProblemNotice} ...${props} />`)}
    ${more > 0 && html`<a href=${href(['pipelines'], { view: 'table', show: 'problems' })}>${plural(more, 'more problem')}</a>`}`;
}

/** @param {{all: Health[], query: URLSearchParams}} props */
function Definitions({ all, query }) {
  const table = query.get('view') === 'table';
  const problemsOnly = query.get('show') === 'problems';
  const filter = (query.get('filter') ?? '').trim().toLowerCase();
  const id = query.get('node') ?? '';
  const nodes = useMemo(() => nodesOf(all), [all]);
  const scope = useMemo(() => (id ? lineage(nodes, (node) => node.id === id) : nodes), [nodes, id]);
  /** @param {import('./nodes.js').Node} node */
  const selected = (node) =>
    `${node.kind} ${node.name}`.toLowerCase().includes(filter) && (!problemsOnly || needsAttention(node));
  const shown = useMemo(
    () => (table ? scope.filter(selected) : lineage(scope, selected)),
    [scope, table, filter, problemsOnly],
  );
  const ids = new Set(shown.map((node) => node.id));
  const rows = all.filter(({ definition }) => ids.has(keyOf(definition)));

  const note = html`${rows.length < all.length && `${count(rows.length)} of `}${plural(all.length, 'definition')}
    ${id && html` · connected to ${nodes.find((node) => node.id === id)?.name ?? id} · <a href=${hrefWith({ node: '', tables: '' })}>Show all</a>`}`;
  const actions = html`<${Filter} label="Filter by name or kind" />
    <${Segmented} label="Show" options=${['All', 'Problems']} value=${problemsOnly ? 'Problems' : 'All'}
      onChange=${(/** @type {string} */ to) => replaceParameters({ show: to === 'All' ? '' : 'problems', page: '' })} />
    <${Segmented} label="View" options=${['Graph', 'Table']} value=${table ? 'Table' : 'Graph'}
      onChange=${(/** @type {string} */ to) => replaceParameters({ view: to === 'Graph' ? '' : 'table', page: '' })} />`;
  const content = table
    ? html`<${Table} label="Definitions" columns=${COLUMNS} rows=${rows} parameter="page"
        rowKey=${(/** @type {Health} */ { definition }) => keyOf(definition)} />`
    : html`<${Graph} nodes=${shown} current=${id} allTables=${query.has('tables')} />`;
  const nothing = problemsOnly && !filter ? 'No definition has a problem' : 'No definition matches the filter';
  return html`<${Card} title="Data flow" note=${note} actions=${actions} flush>
    ${rows.length > 0 ? content : html`<${Empty} title=${nothing} />`}
  <//>`;
}

/** @type {import('../../lib/table.js').Column<Health>[]} */
const COLUMNS = [
  {
    title: 'Name',
    class: 'nowrap',
    cell: ({ definition: { kind, name } }) => html`<a href=${href(['pipelines', kind, name])}>${name}</a>`,
  },
  { title: 'Kind', cell: ({ definition }) => definition.kind },
  { title: 'State', cell: (health) => html`<${StateBadge} health=${health} />` },
  { title: 'Generation', class: 'number', cell: ({ generation }) => generation.number },
  { title: 'Rate', class: 'number', cell: (health) => (health.rate === undefined ? '–' : rate(health.rate)) },
  { title: 'Lag', class: 'number', cell: (health) => lagText(health) ?? '–' },
  {
    title: 'Problem',
    class: 'clip',
    cell: (health) => html`<span title=${explain(health)}>${explain(health)}</span>`,
  },
];
