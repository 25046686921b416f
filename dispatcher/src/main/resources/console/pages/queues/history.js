// The History tab of a queue: its recorded events, newest first.
import { call } from '../../lib/api.js';
import { count, dateTime, duration, label, plural } from '../../lib/format.js';
import { html, useRef } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href, replaceParameters } from '../../lib/router.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Pager, Table } from '../../lib/table.js';
import { Badge, Card } from '../../lib/ui.js';
import { Commit } from './parts.js';

/**
 * @typedef {byssus.mergequeue.v1.RecordedEvent} RecordedEvent
 * @typedef {{title: string, tone?: import('../../lib/ui.js').Tone, text?: import('preact').ComponentChildren}} Description
 */

const PAGE_SIZE = 50;
const REFRESH_MS = 2000;
/** @type {Record<string, string>} */
const VERDICTS = { PASSED: 'Checks passed', FAILED: 'Check failed', LOST: 'Worker lost' };

/** @param {{queue: string, end: number, query: URLSearchParams}} props `end` is the offset of the next event */
export function History({ queue, end, query }) {
  const before = Math.max(0, Number.parseInt(query.get('before') ?? '', 10)) || undefined;
  // The end is not an input of the query, because a new event must not clear the page.
  const latest = useRef(end);
  latest.current = end;
  const page = useQuery(
    (signal) => readEvents(queue, Math.min(before ?? Infinity, latest.current), signal),
    [queue, before],
    before ? undefined : REFRESH_MS,
  );

  return html`<${Card} title="History" note="Every event of the queue, newest first" flush>
    <${Loaded} query=${page}>
      ${(/** @type {Awaited<ReturnType<typeof readEvents>>} */ { events, from, to }) => {
        const rows = events.map((recorded) => ({ ...recorded, ...describe(queue, recorded.event) }));
        const newer = () => replaceParameters({ before: to + PAGE_SIZE < end ? to + PAGE_SIZE : '' });
        return html`<div>
          <${Table} label="History" columns=${COLUMNS} rows=${rows} rowKey=${(/** @type {RecordedEvent} */ { offset }) => offset}
            empty=${html`<${Empty} title="No events" command="byssus mq enqueue ${queue}" />`} />
          ${
            end > PAGE_SIZE &&
            html`<${Pager} previous=${before && newer} next=${from > 0 && (() => replaceParameters({ before: from }))}>
              Offsets ${count(from)}–${count(to - 1)}
            <//>`
          }
        </div>`;
      }}
    <//>
  <//>`;
}

/**
 * Reads the page of events that ends before the offset `to`.
 * @param {string} queue
 * @param {number} to
 * @param {AbortSignal} signal
 */
async function readEvents(queue, to, signal) {
  const from = Math.max(0, to - PAGE_SIZE);
  const all = /** @type {RecordedEvent[]} */ ([]);
  for (let next = from; next < to;) {
    const { events } = await call(
      'byssus.mergequeue.v1.MergeQueueService/ListEvents',
      { queue, fromOffset: `${next}` },
      signal,
    );
    all.push(...events.filter(({ offset }) => Number(offset) < to));
    next = Number(events.at(-1)?.offset ?? to) + 1;
  }
  return { events: all.reverse(), from, to };
}

/**
 * @param {string} queue
 * @param {byssus.mergequeue.v1.QueueEvent} [event]
 * @returns {Description}
 */
function describe(queue, event) {
  const { configured, enqueued, prioritised, cancelled, paused, checked, branchSeen, pushRefused } = event ?? {};
  /** @param {string[]} numbers */
  const links = (numbers) =>
    numbers.map((number) => html`<a href=${href(['queues', queue, number])}>#${number}</a>${' '}`);
  if (configured) {
    const { generation, branch, method, checks } = configured;
    const text = `generation ${generation}: ${branch}, ${method.toLowerCase()}, ${plural(checks.length, 'check')}`;
    return { title: 'Configured', text };
  }
  if (enqueued) {
    const { commit, title, author } = enqueued;
    return { title: 'Enqueued', text: html`<${Commit} id=${commit} /> ${title} <span class="muted">${author}</span>` };
  }
  if (prioritised)
    return { title: 'Prioritised', text: html`${links([prioritised.change])}has priority ${prioritised.priority}` };
  if (cancelled) return { title: 'Cancellation requested', text: links([cancelled.change]) };
  if (paused) return paused.on ? { title: 'Paused', tone: 'warn', text: paused.reason } : { title: 'Resumed' };
  if (checked) {
    const { line, verdict, attempt, checks, reason, worker } = checked;
    const results = checks.map(({ name, passed, tookMs, keptFrom, reportedBy }) => {
      const how = keptFrom ? '(reused)' : reportedBy ? `(reported by ${reportedBy})` : `in ${duration(tookMs)}`;
      return `${name} ${passed ? 'passed' : 'failed'} ${how}`;
    });
    const subject = line.length === 1 ? 'the branch ' : links(line.at(-1)?.changes ?? []);
    return {
      title: VERDICTS[verdict] ?? label(verdict),
      tone: verdict === 'PASSED' ? 'ok' : verdict === 'LOST' ? 'warn' : 'bad',
      text: html`${subject}${results.join(', ')} <span class="muted">attempt ${attempt}${worker && ` on ${worker}`}</span>
        ${reason && html`<div class="two-lines" title=${reason}>${reason}</div>`}`,
    };
  }
  if (branchSeen) {
    const { line, rewritten, dropped } = branchSeen;
    const changes = rewritten ? dropped : line.slice(1).flatMap((step) => step.changes);
    const text = html`to <${Commit} id=${line.at(-1)?.commit ?? ''} />
      ${changes.length > 0 && html`${rewritten ? ', without ' : ', with '}${links(changes)}`}`;
    return { title: rewritten ? 'Branch rewritten' : 'Branch moved', tone: rewritten ? 'bad' : 'info', text };
  }
  if (pushRefused) {
    return {
      title: 'Push refused',
      tone: 'bad',
      text: html`<${Commit} id=${pushRefused.commit} /> ${pushRefused.reason}`,
    };
  }
  return { title: 'Unknown', text: 'A later Byssus release wrote this event.' };
}

/** @type {import('../../lib/table.js').Column<RecordedEvent & Description>[]} */
const COLUMNS = [
  { title: 'Offset', class: 'number muted', cell: ({ offset }) => offset },
  { title: 'Time', class: 'nowrap mono', cell: ({ timeMs }) => dateTime(timeMs) },
  { title: 'Event', cell: ({ title, tone }) => html`<${Badge} tone=${tone}>${title}<//>` },
  {
    title: 'Detail',
    class: 'activity',
    cell: ({ text, event }) => html`${text}${event?.principal && html`<div class="muted">by ${event.principal}</div>`}`,
  },
];
