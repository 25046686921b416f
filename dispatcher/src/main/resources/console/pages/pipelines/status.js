// The Status tab of a definition: its problems and their causes, its figures, its inputs and readers, and its parts.
import { clock, count, dateTime, duration, label, plural, rate } from '../../lib/format.js';
import { html, useMemo } from '../../lib/preact.js';
import { href } from '../../lib/router.js';
import { may } from '../../lib/session.js';
import { Empty } from '../../lib/states.js';
import { Table } from '../../lib/table.js';
import { Badge, Card, Facts, Notice, Stat, Time } from '../../lib/ui.js';
import { Graph } from './graph.js';
import { keyOf, lagText, partsOf, readersOf } from './health.js';
import { lineage, nodesOf } from './nodes.js';
import { ProblemNotice } from './problems.js';

/** @typedef {byssus.definitions.v1.PartStatus & {nodeId: string, generation: number}} Part */

const MAX_NOTICES = 10;

/** @param {import('./definition.js').TabProps} props */
export function Status({ health, all }) {
  const { definition, generation, problems, causes, warnings, freshness } = health;
  const lag = lagText(health);
  const delay = freshness?.stale ? 'behind its sources' : 'from a change to its capture';
  const lagUnit = health.lagMs === undefined ? 'to process' : delay;
  const id = keyOf(definition);
  const nodes = useMemo(() => lineage(nodesOf(all), (node) => node.id === id), [all]);
  const lead = generation.state === 'SERVING' ? 'Stale because of ' : 'Waiting for ';
  const notices = [
    ...causes.map((problem) => html`<${ProblemNotice} problem=${problem} lead=${lead} />`),
    ...problems.map((problem) => html`<${ProblemNotice} problem=${problem} />`),
  ];
  if (notices.length === 0 && freshness?.stale && freshness.heldBy) {
    notices.push(html`<${Notice} tone="warn" title="Stale">${freshness.heldBy}<//>`);
  }
  const parts = definition.generations
    .filter(({ state }) => state === 'SERVING' || state === 'BUILDING')
    .flatMap((each) => partsOf(each).map((part) => ({ ...part, generation: each.number })))
    .sort((a, b) => Number(!a.error) - Number(!b.error));
  const unit = definition.properties?.recordUnit ?? 'records';

  return html`${notices.slice(0, MAX_NOTICES)}
    ${notices.length > MAX_NOTICES && html`<p class="muted">${count(notices.length - MAX_NOTICES)} more problems are not shown.</p>`}
    ${
      warnings.length > 0 &&
      html`<${Notice} tone="warn" title=${plural(warnings.length, 'warning')}>
        <ul class="problem-text">${warnings.map((warning) => html`<li>${warning}</li>`)}</ul>
      <//>`
    }
    <div class="stats">
      ${health.rate !== undefined && html`<${Stat} label="Rate" value=${rate(health.rate)} note="${unit}, over 10 seconds" />`}
      ${lag !== undefined && html`<${Stat} label="Lag" value=${lag} note=${lagUnit} />`}
      ${freshness && freshness.asOfMs > 0 && html`<${Freshness} ...${freshness} />`}
      <${Stat} label="Parts with an error" value=${count(parts.filter(({ error }) => error).length)}
        note="of ${count(parts.length)}" tone=${parts[0]?.error ? 'bad' : undefined} />
      <${Stat} label="Generation" value=${generation.number} note=${html`applied <${Time} ms=${generation.appliedMs} />`} />
    </div>
    ${nodes.length > 1 && html`<${Card} title="Data flow" flush><${Graph} nodes=${nodes} current=${id} /><//>`}
    <${Card} title="Parts" note="The tasks that replayers run for this definition" flush>
      <${Table} label="Parts" columns=${COLUMNS} rows=${parts} pageSize=${20} parameter="page"
        empty=${html`<${Empty} title="No replayer reports a part" command="byssus admin nodes" />`} />
    <//>
    <${Endpoints} health=${health} all=${all} />`;
}

/** @param {import('./health.js').Freshness} props */
function Freshness({ asOfMs, ageMs, stale }) {
  return stale
    ? html`<${Stat} label="Stale since" value=${clock(asOfMs)} note="changes after ${dateTime(asOfMs)} may be missing" tone="warn" />`
    : html`<${Stat} label="Freshness" value=${duration(ageMs)} note="all older changes are included" />`;
}

/** @param {{health: import('./health.js').Health, all: import('./health.js').Health[]}} props */
function Endpoints({ health: { definition, generation }, all }) {
  const visible = all.map((health) => health.definition);
  /** @param {{kind: string, name: string}[]} definitions */
  const links = (definitions) =>
    definitions.length > 0 &&
    definitions.map(({ kind, name }) =>
      may('DESCRIBE', `${kind}/${name}`)
        ? html`<a href=${href(['pipelines', kind, name])}>${kind}/${name}</a>`
        : html`<span>${kind}/${name}</span>`,
    );
  /** @param {byssus.definitions.v1.Endpoint[]} endpoints */
  const list = (endpoints) =>
    endpoints.length > 0 && endpoints.map(({ type, name }) => html`<span>${type} <code>${name}</code></span>`);
  const namespaces = Object.keys(generation.namespaces)
    .sort()
    .map((name) =>
      may('DESCRIBE', `namespace/${name}`)
        ? html`<a href=${href(['data', name])}>${name}</a>`
        : html`<span>${name}</span>`,
    );
  const queue =
    definition.kind === 'MergeQueue' && html`<a href=${href(['queues', definition.name])}>${definition.name}</a>`;
  const facts = [
    ['Inputs', links(definition.generations[0]?.inputs ?? [])],
    ['Reads', list(definition.reads)],
    ['Writes', list(definition.writes)],
    ['Table', definition.table && html`<code>${definition.table}</code>`],
    ['Read by', links(readersOf(definition, visible))],
    ['Namespaces', namespaces.length > 0 && namespaces],
    ['Merge queue', queue],
  ];
  if (!facts.some(([, value]) => value)) return null;
  return html`<${Card} title="Inputs and results"><div class="endpoints"><${Facts} facts=${facts} /></div><//>`;
}

/** @type {import('../../lib/table.js').Column<Part>[]} */
const COLUMNS = [
  { title: 'Part', class: 'nowrap', cell: ({ part }) => part },
  { title: 'Node', class: 'nowrap', cell: ({ nodeId }) => nodeId || 'control plane' },
  { title: 'Generation', class: 'number', cell: ({ generation }) => generation },
  {
    title: 'State',
    cell: ({ state, error }) =>
      html`<${Badge} tone=${error ? 'bad' : state === 'RUNNING' ? 'ok' : 'neutral'}>${label(state)}<//>`,
  },
  { title: 'Reason', class: 'nowrap', cell: ({ reason }) => (reason === 'REASON_UNSPECIFIED' ? '' : reason) },
  { title: 'Records', class: 'number', cell: ({ records }) => count(records) },
  {
    title: 'Rate',
    class: 'number',
    cell: ({ recordsPerSecond }) => (recordsPerSecond === undefined ? '–' : rate(recordsPerSecond)),
  },
  {
    title: 'Lag',
    class: 'number',
    cell: ({ role, lagRecords, lagMs }) =>
      role === 'CAPTURE' ? (lagMs === undefined ? '–' : duration(lagMs)) : plural(Number(lagRecords), 'record'),
  },
  {
    title: 'Activity',
    class: 'clip',
    cell: ({ error, progress, warnings }) => {
      const text = error || progress || warnings.join('; ');
      return html`<span class=${error ? 'text-bad' : ''} title=${text}>${text}</span>`;
    },
  },
];
