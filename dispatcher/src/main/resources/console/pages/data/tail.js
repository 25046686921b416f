import { clock, count, plural } from '../../lib/format.js';
import { html, useEffect, useState } from '../../lib/preact.js';
import { asError } from '../../lib/query.js';
import { href, replaceParameters } from '../../lib/router.js';
import { may } from '../../lib/session.js';
import { Empty, Forbidden } from '../../lib/states.js';
import { Table } from '../../lib/table.js';
import { Badge, Card, Notice } from '../../lib/ui.js';
import { documentFeed, recordFeed, resultFeed, tableFeed } from './feeds.js';

/** @typedef {import('./feeds.js').Entry & {number: number}} Row */

const MAX_ROWS = 200;
const MAX_NAMED_SHARDS = 10;
const RENDER_EVERY_MS = 250;
const TONES = { Put: 'ok', Deleted: 'bad', Expired: 'neutral', Truncated: 'warn' };

/**
 * Chooses the stream that has the namespace's changes.
 * @param {import('./index.js').NamespaceView} props
 */
export function Tail({ name, namespace, owner, query }) {
  const prefix = query.get('prefix') ?? '';
  /** @type {(feed: import('./feeds.js').Feed, note: string, command?: string) => unknown} */
  const follow = (feed, note, command) =>
    html`<${LiveChanges} key=${prefix} name=${name} feed=${feed} prefix=${prefix} note=${note} command=${command} />`;

  if (Number(namespace.spec?.changeRetentionMs)) {
    const version = namespace.spec?.conflictRule === 'VERSION' ? ' --version 1' : '';
    return follow(recordFeed(name, prefix), '', `byssus kv put ${name} sensor-7/10:00 '{"celsius": 4.5}'${version}`);
  }
  if (owner?.kind === 'View') return follow(documentFeed(owner.name, prefix), '');
  if (owner?.tableNamespace === name) {
    return html`<${TableTail} kind=${owner.kind} name=${owner.name} query=${query} />`;
  }
  const inputs = owner?.generations.find((generation) => generation.state === 'SERVING')?.inputs;
  const input = owner?.kind === 'Sink' ? inputs?.[0] : undefined;
  if (owner && input?.kind === 'ChangeSource') {
    if (!may('READ', `ChangeSource/${input.name}`))
      return html`<${Card}><${Forbidden} permission="read ChangeSource/${input.name}" /><//>`;
    return follow(tableFeed(owner.name, input.name, prefix), `All tables that Sink ${owner.name} copies`);
  }
  return html`<${Card}>
    ${
      namespace.servedAs
        ? html`<${Empty} title="This namespace has no stream of changes">A definition writes it, and does not retain its changes.<//>`
        : html`<${Empty} title="This namespace does not retain its changes" command="byssus namespaces update ${name} --change-retention 1h">
            A live tail needs a change retention.
          <//>`
    }
  <//>`;
}

/**
 * Follows the table of a definition.
 * @param {{kind: string, name: string, query: URLSearchParams}} props
 */
export function TableTail({ kind, name, query }) {
  const table = `${kind}/${name}`;
  const missing = [table, `namespace/${name}`].find((resource) => !may('READ', resource));
  if (missing) return html`<${Card}><${Forbidden} permission="read ${missing}" /><//>`;
  const prefix = query.get('prefix') ?? '';
  return html`<${LiveChanges} key="${table} ${prefix}" name=${name} feed=${resultFeed(table, prefix)} prefix=${prefix} note=${table} />`;
}

/** @param {{shards: number[]}} props */
function DelayedShards({ shards }) {
  const named = `${shards.slice(0, MAX_NAMED_SHARDS).join(', ')}${shards.length > MAX_NAMED_SHARDS ? ', …' : ''}`;
  return html`<${Notice} tone="warn" title="The tail cannot read ${plural(shards.length, 'shard')}: ${named}">
    It retries every second, and the changes arrive later. Check the cluster's health and the namespace's quota.
  <//>`;
}

/** @param {{name: string, feed: import('./feeds.js').Feed, prefix: string, note: string, command?: string}} props */
function LiveChanges({ name, feed, prefix, note, command }) {
  const [running, setRunning] = useState(true);
  const [{ rows, live, error }, setTail] = useState({ rows: /** @type {Row[]} */ ([]), live: false, error: '' });
  const [delayed, setDelayed] = useState(/** @type {number[]} */ ([]));

  useEffect(() => {
    if (!running) return undefined;
    const controller = new AbortController();
    // The browser's back/forward cache would keep the stream open.
    const stop = () => {
      controller.abort();
      setRunning(false);
    };
    addEventListener('pagehide', stop, { signal: controller.signal });
    let newest = rows;
    let timer = 0;
    const show = () => {
      timer = 0;
      setTail({ rows: newest, live: true, error: '' });
    };
    async function read() {
      for await (const entries of feed(controller.signal, setDelayed)) {
        const before = newest[0]?.number ?? 0;
        const added = entries.map((entry, i) => ({ ...entry, number: before + i + 1 })).reverse();
        newest = [...added, ...newest].slice(0, MAX_ROWS);
        timer ||= setTimeout(show, RENDER_EVERY_MS);
      }
      return 'The dispatcher ended the stream.';
    }
    setTail({ rows, live: false, error: '' });
    read()
      .catch(
        (failure) => controller.signal.aborted || (failure instanceof SyntaxError ? failure : asError(failure)).message,
      )
      .then((message) => {
        if (controller.signal.aborted) return;
        clearTimeout(timer);
        setTail({ rows: newest, live: false, error: `${message}` });
        setRunning(false);
      });
    return () => {
      controller.abort();
      setDelayed([]);
      clearTimeout(timer);
    };
  }, [running]);

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  function filter(event) {
    event.preventDefault();
    replaceParameters({ prefix: `${new FormData(event.currentTarget).get('prefix')}` });
  }
  /** @type {import('../../lib/table.js').Column<Row>[]} */
  const columns = [
    { title: 'Time', class: 'mono', cell: (row) => (Number(row.timeMs) ? clock(row.timeMs) : '–') },
    { title: 'Change', cell: (row) => html`<${Badge} tone=${TONES[row.kind]}>${row.kind}<//>` },
    ...(rows[0]?.table ? [{ title: 'Table', class: 'nowrap', cell: (/** @type {Row} */ row) => row.table }] : []),
    {
      title: 'Key',
      class: 'mono',
      cell: ({ key, isRecordKey }) =>
        isRecordKey
          ? html`<a class="key" title=${key} href=${href(['data', name], { key })}>${key}</a>`
          : html`<span class="key" title=${key}>${key}</span>`,
    },
    {
      title: 'Value',
      class: 'mono clip',
      cell: (row) => html`${row.hasError && html`<${Badge} tone="bad">Error<//> `}${row.value}`,
    },
  ];
  const state = !running
    ? html`<${Badge}>Stopped<//>`
    : delayed.length
      ? html`<${Badge} tone="warn">Delayed<//>`
      : live
        ? html`<${Badge} tone="ok">Live<//>`
        : html`<${Badge} tone="info">Connecting<//>`;
  const received = rows[0]?.number ?? 0;
  const summary = [
    note,
    received > MAX_ROWS ? `newest ${MAX_ROWS} of ${count(received)} changes` : plural(received, 'change'),
  ];
  const actions = html`<form onSubmit=${filter}>
      <input type="search" name="prefix" class="mono" aria-label="Key prefix" placeholder="Key prefix, then Enter" defaultValue=${prefix} />
    </form>
    <button type="button" onClick=${() => setRunning(!running)}>${running ? 'Stop' : 'Start'}</button>`;

  return html`${error && html`<${Notice} tone="bad" title="The tail has stopped">${error}<//>`}
    ${delayed.length > 0 && html`<${DelayedShards} shards=${delayed} />`}
    <${Card} title=${state} note=${summary.filter(Boolean).join(' · ')} actions=${actions} flush>
      <${Table} label="Changes" columns=${columns} rows=${rows} pageSize=${MAX_ROWS} rowKey=${(/** @type {Row} */ row) => row.number}
        empty=${html`<${Empty} title="No changes yet" command=${command}>Changes that are made while the tail is live appear here, newest first.<//>`} />
    <//>`;
}
