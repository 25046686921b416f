// One user's signals, sessions and segment memberships: a timeline, a list, and the selected result.

import { count, dateTime, duration } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { hrefWith, replaceParameters } from '../../lib/router.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Filter, Table } from '../../lib/table.js';
import { Badge, Card, Facts, Notice, Segmented } from '../../lib/ui.js';
import { ErrorMark, Value } from '../../lib/value.js';
import { ResultCondition } from '../pipelines/condition.js';
import { MAX_RESULTS, readResults } from './results.js';
import { Timeline } from './timeline.js';

/** @typedef {import('./results.js').Entry} Entry */

const REFRESH_MS = 3000;
const MIN_SPAN_MS = 60_000;
/** The largest time that a Date holds. */
const MAX_TIME_MS = 8.64e15;
const PREVIEW_CHARACTERS = 300;
const PERIODS = new Map(
  Object.entries({ '15m': 0.25, '1h': 1, '24h': 24, '7d': 168, '30d': 720 }).map(([name, hours]) => [
    name,
    hours * 3_600_000,
  ]),
);

/** @param {{user: string, sources: import('./index.js').Source[], query: URLSearchParams}} props */
export function UserTimeline({ user, sources: all, query }) {
  const filter = (query.get('filter') ?? '').trim().toLowerCase();
  const sources = all.filter(({ kind, name }) => `${kind} ${name}`.toLowerCase().includes(filter));
  const period = query.get('period') ?? '';
  const span = PERIODS.get(period);
  const parsed = Number.parseInt(query.get('before') ?? '', 10);
  const before = Math.abs(parsed) < MAX_TIME_MS ? parsed : undefined;
  const results = useQuery(
    async (signal) => {
      const now = before ?? Date.now();
      const from = span && now - span;
      return { now, from, ...(await readResults(sources, user, { from, to: before }, signal)) };
    },
    [user, span, before, sources.map(({ name }) => name).join()],
    REFRESH_MS,
  );
  const { entries = [], now = 0, cut } = results.data ?? {};
  // The timeline also draws the results that overlap `cut`, but they are listed on the page of their start.
  const listed = entries.filter(({ start }) => cut === undefined || start >= cut);
  const selected = entries.find(({ key }) => key === query.get('result'));
  const segments = entries.filter(({ kind, start, end = 0 }) => kind === 'Segment' && start <= now && now < end);

  const actions = html`<${Filter} label="Filter by definition" />
    <${Segmented} label="Period" options=${[...PERIODS.keys(), 'All']} value=${span ? period : 'All'}
      onChange=${(/** @type {string} */ to) => replaceParameters({ period: to === 'All' ? '' : to, page: '' })} />`;
  const note = html`<span class="row">
    ${before !== undefined && html`<span>Before ${dateTime(before)} · <a href=${hrefWith({ before: '', page: '' })}>Latest</a></span>`}
    ${segments.map(({ name }) => html`<${Badge} tone="info">Member of ${name}<//>`)}
  </span>`;
  const narrowed = Boolean(filter || span || before !== undefined);

  return html`<${Card} title="Timeline" note=${note} actions=${actions} flush>
      <${Loaded} query=${results}>
        ${(/** @type {NonNullable<typeof results.data>} */ { from, reads, crowded }) => {
          const condition = html`<${ResultCondition} reads=${reads} />`;
          if (entries.length === 0) {
            return html`${condition}<${Empty} title=${narrowed ? 'No results match the filter and period' : 'No results for this user'}
              command="byssus signals send TOPIC FILE">Results appear a few seconds after the user's events.<//>`;
          }
          // An open session or membership ends in the future, which the axis omits.
          const last = entries.reduce(
            (max, { start, end = start }) => Math.max(max, start, Math.min(end, now)),
            span ? now : -Infinity,
          );
          const first = Math.min(cut ?? from ?? entries.at(-1)?.start ?? last, last - MIN_SPAN_MS);
          const earlier = cut !== undefined && hrefWith({ before: cut, page: '' });
          return html`<div>
            ${condition}
            ${crowded.map(
              (name) =>
                html`<${Notice} tone="warn">Some results of ${name} are not shown, because too many have the same time.<//>`,
            )}
            <${Timeline} sources=${sources} entries=${entries} from=${first} to=${last} selected=${selected}
              onSelect=${(/** @type {Entry} */ { key }) => replaceParameters({ result: key })} />
            ${
              earlier &&
              html`<div class="pager"><span class="muted">
                The timeline starts at ${dateTime(cut ?? 0)}, because it holds about ${MAX_RESULTS} results of each definition.
              </span><a href=${earlier}>Earlier</a></div>`
            }
          </div>`;
        }}
      <//>
    <//>
    ${listed[0] && html`<${Entries} entries=${listed} selected=${selected ?? listed[0]} />`}`;
}

/** @param {{entries: Entry[], selected: Entry}} props */
function Entries({ entries, selected }) {
  const { kind, name, id, start, end, value } = selected;
  /** @param {number} time */
  const exact = (time) => `${dateTime(time)}.${`${new Date(time).getMilliseconds()}`.padStart(3, '0')}`;
  const facts = [
    [end === undefined ? 'Time' : 'Start', exact(start)],
    ['End', end !== undefined && exact(end)],
    ['Duration', end !== undefined && duration(end - start)],
    ['Event id', id],
  ];
  return html`<div class="user-results">
    <${Card} title="Results" note="${count(entries.length)}, newest first" flush>
      <${Table} label="Results" columns=${COLUMNS} rows=${entries} pageSize=${15} parameter="page"
        rowKey=${(/** @type {Entry} */ { key }) => key} selected=${(/** @type {Entry} */ entry) => entry === selected} />
    <//>
    <${Card} title=${name} note=${kind}><div class="stack"><${Facts} facts=${facts} /><${Value} text=${value} /></div><//>
  </div>`;
}

/** @type {import('../../lib/table.js').Column<Entry>[]} */
const COLUMNS = [
  {
    title: 'Time',
    class: 'nowrap',
    cell: ({ key, start }) => html`<a href=${hrefWith({ result: key })}>${dateTime(start)}</a>`,
  },
  {
    title: 'Definition',
    class: 'nowrap',
    cell: ({ kind, name }) => html`<span class="lane-key lane-${kind.toLowerCase()}" title=${kind}>${name}</span>`,
  },
  {
    title: 'Value',
    class: 'clip mono',
    cell: ({ value }) =>
      html`<${ErrorMark} text=${value} />${value.slice(0, PREVIEW_CHARACTERS)}${value.length > PREVIEW_CHARACTERS && '…'}`,
  },
];
