// The rows that make a view's document, from the result of an `explain` operation.
import { call } from '../../lib/api.js';
import { fromBase64, utf8 } from '../../lib/bytes.js';
import { ConfirmButton } from '../../lib/confirm.js';
import { dateTime } from '../../lib/format.js';
import { useOperation } from '../../lib/operation.js';
import { html } from '../../lib/preact.js';
import { replaceParameters } from '../../lib/router.js';
import { may } from '../../lib/session.js';
import { Forbidden, Loaded } from '../../lib/states.js';
import { Badge, Card, Notice } from '../../lib/ui.js';
import { Json } from '../../lib/value.js';

const ROW = /^(.*?) \(offset (-?\d+)\): (\{.*|deleted)$/s;
const DOCUMENT = 'document: ';
const CUT = ' …';

/** @param {{view: string, recordKey: byssus.kv.v1.Key, id: string | null}} props `id` is that of the operation */
export function SourceRows({ view, recordKey, id }) {
  if (!may('MANAGE', `View/${view}`))
    return html`<${Card} title="Source rows"><${Forbidden} permission="manage View/${view}" /><//>`;
  const key = {
    partition_key: utf8(fromBase64(recordKey.partitionKey)) ?? '',
    sort_key: utf8(fromBase64(recordKey.sortKey)) ?? '',
  };
  async function run() {
    const request = { kind: 'explain', definitionKind: 'View', definitionName: view, arguments: key };
    const { operation } = await call('byssus.operations.v1.OperationService/StartOperation', request);
    replaceParameters({ explain: operation?.id });
  }
  const start = html`<${ConfirmButton} small label=${id ? 'Read again' : 'Read rows'} title="Read the rows of this document?" run=${run}>
    A replayer reads the rows from the view's copy of its tables, not from the database. The result is stored for a week
    as that of an operation.
  <//>`;
  return html`<${Card} title="Source rows" actions=${start}>
    ${id ? html`<${Explanation} id=${id} view=${view} documentKey=${key} />` : html`<p class="muted">Shows the table rows from which this document is built.</p>`}
  <//>`;
}

/** @param {{id: string, view: string, documentKey: Record<string, string>}} props */
function Explanation({ id, view, documentKey }) {
  /** @param {byssus.operations.v1.Operation} operation */
  function content({ kind, definitionName, arguments: given, state, result, error, endedMs }) {
    const matches = Object.entries(documentKey).every(([name, value]) => (given[name] ?? '') === value);
    if (kind !== 'explain' || definitionName !== view || !matches) {
      return html`<${Notice} tone="warn">Operation ${id} did not read the rows of this document.<//>`;
    }
    if (state === 'RUNNING') return html`<p class="muted" role="status">Waiting for a replayer…</p>`;
    if (state !== 'SUCCEEDED') return html`<${Notice} tone="bad">${error || 'The operation was cancelled.'}<//>`;
    return html`${result.split(/\r?\n/).map(line)}
      ${result.endsWith(CUT) && html`<${Notice} tone="warn">The result is cut off after 16,000 characters.<//>`}
      <p class="muted">Read at ${dateTime(endedMs)}.</p>`;
  }
  return html`<${Loaded} query=${useOperation(id)}>${content}<//>`;
}

/** @param {string} text */
function line(text) {
  if (text.startsWith(DOCUMENT)) {
    return html`<details><summary>Document built from these rows</summary><${Json} text=${text.slice(DOCUMENT.length)} /></details>`;
  }
  const [, row, offset, json] = ROW.exec(text) ?? [];
  if (!json) return html`<p class="source-row">${text}</p>`;
  return html`<div class="source-row">
    <div class="row"><b class="mono">${row}</b><span class="muted">offset ${offset}</span>${json === 'deleted' && html`<${Badge}>Deleted<//>`}</div>
    ${json !== 'deleted' && html`<${Json} text=${json} />`}
  </div>`;
}
