// The page of one change, with the logs of its checks. The number 0 stands for the checks of the branch itself.
import { stream } from '../../lib/api.js';
import { fromBase64, textToBase64 } from '../../lib/bytes.js';
import { count, dateTime } from '../../lib/format.js';
import { html, useEffect, useLayoutEffect, useRef } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href } from '../../lib/router.js';
import { may } from '../../lib/session.js';
import { Empty, Forbidden, Loaded } from '../../lib/states.js';
import { Badge, Card, CopyButton, Facts, Notice, Page } from '../../lib/ui.js';
import { ChangeActions, ChangeBadge, Checks, MAX_ENDED, useQueue } from './parts.js';

/**
 * One run of a check. `superseded` is set if the check has run again with the other outcome.
 * @typedef {{key: string, check: string, passed: boolean, heading: string, output: string, superseded: boolean}} Log
 */

const BRANCH = '0';
/** Logs are also read when the state of the change or of a check changes. */
const LOG_REFRESH_MS = 15_000;

/** @param {{queue: string, number: string}} props */
export function ChangePage({ queue, number }) {
  const loaded = useQueue(queue, MAX_ENDED);
  const waiting = loaded.data?.waiting.find(({ change }) => change?.number === number);
  const change = waiting?.change ?? loaded.data?.ended.find((ended) => ended.number === number);
  const crumbs = [
    ['Merge queue', href(['queues'])],
    [queue, href(['queues', queue])],
  ];
  const unknown = html`<${Notice} title="The queue does not list #${number}">
    A queue lists its waiting changes and the last ${count(MAX_ENDED)} finished changes.
  <//>`;

  return html`<${Page} title=${number === BRANCH ? 'Checks of the branch' : `#${number} ${change?.title ?? ''}`} crumbs=${crumbs}
    badge=${change && html`<${ChangeBadge} change=${change} />`}
    actions=${change && html`<${ChangeActions} queue=${queue} change=${change} onDone=${loaded.reload} />`}>
    <${Loaded} query=${loaded}>
      ${() => html`${change ? html`<${Details} queue=${queue} change=${change} waiting=${waiting} />` : number !== BRANCH && unknown}
        ${
          may('READ', `namespace/${queue}-checks`)
            ? html`<${Logs} queue=${queue} number=${number} state=${JSON.stringify([change?.end, waiting])} />`
            : html`<${Card} title="Logs"><${Forbidden} permission="read namespace/${queue}-checks" /><//>`
        }`}
    <//>
  <//>`;
}

/** @param {{queue: string, change: import('./parts.js').Change, waiting?: byssus.mergequeue.v1.WaitingChange}} props */
function Details({ queue, change, waiting }) {
  const { commit, author, source, needs, priority, enqueuedMs, endedMs, end, reason, landedAs } = change;
  const facts = [
    ['Waits for', waiting?.waitsFor],
    ['Checks', waiting && html`<${Checks} checks=${waiting.checks} />`],
    ['Commit', html`<code>${commit}</code>`],
    ['Landed as', landedAs && html`<code>${landedAs}</code>`],
    ['Author', author],
    ['Source', source],
    ['Stacked on', needs !== '0' && html`<a href=${href(['queues', queue, needs])}>#${needs}</a>`],
    ['Priority', priority !== 0 && priority],
    ['Enqueued', dateTime(enqueuedMs)],
    ['Finished', end !== 'WAITS' && dateTime(endedMs)],
  ];
  return html`${reason && html`<${Notice} tone=${end === 'EVICTED' ? 'bad' : 'info'}><span class="reason">${reason}</span><//>`}
    <${Card}><${Facts} facts=${facts} /><//>`;
}

/** @param {{queue: string, number: string, state: string}} props */
function Logs({ queue, number, state }) {
  const logs = useQuery((signal) => readLogs(queue, number, signal), [queue, number], LOG_REFRESH_MS);
  const first = useRef(state);
  useEffect(() => {
    if (state !== first.current) logs.reload();
  }, [state]);
  return html`<${Card} title="Logs" note="The last passed and the last failed run of each check, newest first" flush>
    <${Loaded} query=${logs}>
      ${(/** @type {Log[]} */ all) =>
        all.length > 0
          ? html`<div>${all.map((log, i) => html`<${CheckLog} key=${log.key} log=${log} open=${i === 0 || !(log.passed || log.superseded)} />`)}</div>`
          : html`<${Empty} title="No log is stored" command="byssus mq worker ${queue}">
              A worker stores the output of a check when the check finishes. The output is kept for 7 days.
            <//>`}
    <//>
  <//>`;
}

/** @param {{log: Log, open: boolean}} props */
function CheckLog({ log: { passed, heading, output, superseded }, open }) {
  const details = useRef(/** @type {HTMLDetailsElement | null} */ (null));
  // The cause of a failure is usually at the end.
  const showEnd = () => details.current?.querySelector('pre')?.scrollTo(0, 1e9);
  useLayoutEffect(() => {
    // This is set once, so that a refresh does not close or open a log against the user's choice.
    if (details.current) details.current.open = open;
  }, []);
  return html`<details class="check-log" ref=${details} onToggle=${showEnd}>
    <summary>
      <${Badge} tone=${superseded ? 'neutral' : passed ? 'ok' : 'bad'}>${passed ? 'Passed' : 'Failed'}${superseded && ' earlier'}<//>
      ${heading}
    </summary>
    <pre class="code" tabindex="0">${output || html`<span class="muted">The check printed nothing.</span>`}</pre>
    ${output && html`<${CopyButton} text=${() => output} />`}
  </details>`;
}

/**
 * Reads the records that CheckLogs.java writes: the sort key is OUTCOME/CHECK, and the value's first line is a heading.
 * @param {string} queue
 * @param {string} number
 * @param {AbortSignal} signal
 * @returns {Promise<Log[]>}
 */
async function readLogs(queue, number, signal) {
  const request = { namespace: `${queue}-checks`, partitionKey: textToBase64(`log/${number}`) };
  const records = [];
  for await (const page of stream(
    'byssus.kv.v1.KvService/Scan',
    { ...request, options: { consistency: 'LINEARIZABLE' } },
    signal,
  )) {
    records.push(...page.records);
  }
  const seen = new Set();
  return records
    .sort((a, b) => (BigInt(a.version) < BigInt(b.version) ? 1 : -1))
    .map((record) => {
      const [key = '', text = ''] = [record.sortKey, record.value].map((bytes) =>
        new TextDecoder().decode(fromBase64(bytes)),
      );
      const check = key.slice(key.indexOf('/') + 1);
      const [heading = ''] = text.split('\n', 1);
      const superseded = seen.has(check);
      seen.add(check);
      return {
        key,
        check,
        passed: key.startsWith('passed/'),
        heading,
        output: text.slice(heading.length + 1),
        superseded,
      };
    });
}
