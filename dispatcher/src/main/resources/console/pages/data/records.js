import { parseKey, showKey } from '../../lib/bytes.js';
import { count, plural } from '../../lib/format.js';
import { html, useLayoutEffect, useRef, useState } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href, hrefWith, navigate } from '../../lib/router.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Table, TokenPager } from '../../lib/table.js';
import { Card, Notice } from '../../lib/ui.js';
import { ErrorMark, preview } from '../../lib/value.js';
import { ResultCondition } from '../pipelines/condition.js';
import { RecordPanel } from './record.js';
import { scanNamespace, scanPartition } from './scan.js';

/** @typedef {import('./scan.js').Row} Row */

/**
 * The parameter `scan` selects the records of the list, and `key` the record beside it.
 * @param {import('./index.js').NamespaceView} props
 */
export function Records(props) {
  const { name, query } = props;
  const scan = query.get('scan') ?? '';
  const key = query.get('key') ?? '';
  const problem = problemOf(scan) || problemOf(key);
  // A button reads again even if the address stays the same.
  const [scans, setScans] = useState(0);
  const [gets, setGets] = useState(0);
  const onScan = () => setScans(scans + 1);
  const onGet = () => setGets(gets + 1);
  function onWritten() {
    onScan();
    onGet();
  }
  return html`<${KeyForm} name=${name} text=${scan || (problem && key)} onScan=${onScan} onGet=${onGet} />
    ${
      problem
        ? html`<${Notice} tone="bad">${problem}<//>`
        : html`<div class=${key ? 'records with-record' : 'records'}>
            <${RecordList} ...${props} scan=${scan} selected=${key} scans=${scans} onRefresh=${onGet} />
            ${key && html`<${RecordPanel} ...${props} key=${key} keyText=${key} gets=${gets} onWritten=${onWritten} />`}
          </div>`
    }`;
}

/** @param {string} key */
function problemOf(key) {
  try {
    if (key) parseKey(key);
    return '';
  } catch (error) {
    return /** @type {SyntaxError} */ (error).message;
  }
}

/** @param {{name: string, text: string, onScan: () => void, onGet: () => void}} props */
function KeyForm({ name, text, onScan, onGet }) {
  const input = useRef(/** @type {HTMLInputElement | null} */ (null));
  useLayoutEffect(() => {
    if (input.current) input.current.value = text;
  }, [text]);
  /** @param {SubmitEvent} event */
  function submit(event) {
    event.preventDefault();
    const typed = input.current?.value;
    const get = event.submitter?.dataset.action === 'get';
    if (get) onGet();
    else onScan();
    navigate(
      get ? hrefWith({ key: typed, version: '', older: '', explain: '' }) : href(['data', name], { scan: typed }),
    );
  }
  return html`<form class="key-form" onSubmit=${submit}>
    <input ref=${input} type="search" class="mono" aria-label="Key" placeholder="PARTITION or PARTITION/SORT" spellcheck=${false} />
    <button type="submit" class="primary" title="List the records of the partition whose sort keys begin with SORT">Scan</button>
    <button type="submit" data-action="get" title="Read the record with exactly this key">Get</button>
  </form>`;
}

/**
 * @param {import('./index.js').NamespaceView & {scan: string, selected: string, scans: number,
 *     onRefresh: () => void}} props
 */
function RecordList({ name, namespace, query, scan, selected, scans, onRefresh }) {
  const cursor = query.get('page') ?? '';
  const [progress, setProgress] = useState('');
  /** @type {(shard: number, shards: number) => void} */
  const onProgress = (shard, shards) => setProgress(shard ? `Reading shard ${count(shard)} of ${count(shards)}…` : '');
  const page = useQuery(
    (signal) =>
      scan ? scanPartition(name, parseKey(scan), cursor, signal) : scanNamespace(name, cursor, onProgress, signal),
    [name, scan, cursor, scans],
  );
  function refresh() {
    page.reload();
    onRefresh();
  }
  /** @type {import('../../lib/table.js').Column<Row>[]} */
  const columns = [
    {
      title: 'Key',
      class: 'mono',
      cell(row) {
        const key = showKey(row.key);
        return html`<a class="key" title=${key} href=${hrefWith({ key, version: '', older: '', explain: '' })}>${key}</a>`;
      },
    },
    {
      title: 'Value',
      class: 'mono clip',
      cell: ({ value }) => html`<${ErrorMark} base64=${value} />${preview(value)}`,
    },
  ];

  function empty() {
    if (cursor) return html`<${Empty} title="No more records" />`;
    if (scan)
      return html`<${Empty} title="No records match">A scan needs the whole partition key. Only the sort key is a prefix.<//>`;
    if (namespace.servedAs) {
      return html`<${Empty} title="No records yet" command="byssus get">A definition writes this namespace when its input has data.<//>`;
    }
    const version = namespace.spec?.conflictRule === 'VERSION' ? ' --version 1' : '';
    return html`<${Empty} title="No records yet" command=${`byssus kv put ${name} sensor-7/10:00 '{"celsius": 4.5}'${version}`} />`;
  }

  const note = scan ? html`<code>${scan}</code>` : !page.data && !page.error ? progress : 'by shard, then by key';
  const actions = html`${scan && html`<a href=${href(['data', name])}>All records</a>`}
    <button type="button" class="small" onClick=${refresh}>Refresh</button>`;
  return html`<${Card} title=${scan ? 'Scan' : 'All records'} note=${note} actions=${actions} flush>
    <${Loaded} query=${page}>
      ${(/** @type {import('./scan.js').RecordPage} */ { rows, next, reads }) => html`<div>
        ${namespace.servedAs && html`<${ResultCondition} reads=${reads} />`}
        <${Table} label="Records" columns=${columns} rows=${rows} empty=${empty()}
          selected=${(/** @type {Row} */ row) => showKey(row.key) === selected} />
        ${(cursor || next) && html`<${TokenPager} next=${next}>${plural(rows.length, 'record')}<//>`}
      </div>`}
    <//>
  <//>`;
}
