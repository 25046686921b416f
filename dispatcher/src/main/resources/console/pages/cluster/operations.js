import { call } from '../../lib/api.js';
import { ConfirmButton } from '../../lib/confirm.js';
import { count, dateTime, duration, label, operationArgument } from '../../lib/format.js';
import { useOperation } from '../../lib/operation.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href } from '../../lib/router.js';
import { may } from '../../lib/session.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Table, TokenPager } from '../../lib/table.js';
import { Advice, Badge, Card, Facts, Meter, Notice, Time } from '../../lib/ui.js';

/** @typedef {byssus.operations.v1.Operation} Operation */

const TONES = {
  RUNNING: 'info',
  SUCCEEDED: 'ok',
  FAILED: 'bad',
  CANCELLED: 'neutral',
  OPERATION_STATE_UNSPECIFIED: 'neutral',
};

/** @param {{query: URLSearchParams}} props */
export function Operations({ query }) {
  const pageToken = query.get('page') ?? '';
  const list = useQuery(
    (signal) => call('byssus.operations.v1.OperationService/ListOperations', { pageSize: 50, pageToken }, signal),
    [pageToken],
    2000,
  );
  /** @type {import('../../lib/table.js').Column<Operation>[]} */
  const columns = [
    {
      title: 'Operation',
      class: 'nowrap',
      cell: ({ id, kind }) => html`<a href=${href(['cluster', 'operations', id])}>${kind} ${id}</a>`,
    },
    { title: 'State', cell: state },
    {
      title: 'Subject',
      cell: (operation) => html`<div class="subject">${definition(operation) || settings(operation)}</div>`,
    },
    {
      title: 'Progress or result',
      class: 'clip',
      cell: (operation) => progress(operation) || operation.error || operation.result,
    },
    { title: 'Started', class: 'number', cell: ({ startedMs }) => html`<${Time} ms=${startedMs} />` },
    { title: 'Took', class: 'number', cell: took },
    { title: '', class: 'number', cell: (operation) => cancel(operation, list.reload) },
  ];
  const empty = html`<${Empty} title="No operations in the last week" command="byssus admin rebalance">
    Moves, drains, backups and verifications that you start are listed here.
  <//>`;
  return html`<${Card} flush>
    <${Loaded} query=${list}>
      ${(/** @type {byssus.operations.v1.ListOperationsResponse} */ { operations, nextPageToken }) => html`<div>
        <${Table} label="Operations" columns=${columns} rows=${operations} empty=${empty} rowKey=${(/** @type {Operation} */ row) => row.id} />
        ${(pageToken || nextPageToken) && html`<${TokenPager} next=${nextPageToken}>Newest first<//>`}
      </div>`}
    <//>
  <//>`;
}

/** @param {{id: string}} props */
export function Operation({ id }) {
  const query = useOperation(id);
  return html`<${Loaded} query=${query}>
    ${(
      /** @type {Operation} */ operation,
    ) => html`<${Card} title="${operation.kind} ${id}" actions=${cancel(operation, query.reload)}>
      <div class="stack">
        <${Facts} facts=${[
          ['State', state(operation)],
          ['Definition', definition(operation)],
          ['Arguments', settings(operation)],
          ['Progress', progress(operation)],
          ['Node', operation.nodeId],
          ['Started', dateTime(operation.startedMs)],
          ['Took', took(operation)],
        ]} />
        ${operation.error && html`<${Notice} tone="bad"><${Advice} text=${operation.error} /><//>`}
        ${operation.result && html`<pre class="code" tabindex="0">${operation.result}</pre>`}
      </div>
    <//>`}
  <//>`;
}

/** @param {Operation} operation */
function state({ state }) {
  return html`<${Badge} tone=${TONES[state]}>${label(state)}<//>`;
}

/** @param {Operation} operation */
function definition({ definitionKind: kind, definitionName: name }) {
  return kind && html`<a href=${href(['pipelines', kind, name])}>${kind} ${name}</a>`;
}

/** @param {Operation} operation */
function settings(operation) {
  return Object.entries(operation.arguments)
    .map(([name, value]) => `${name}=${operationArgument(name, value)}`)
    .sort()
    .join(', ');
}

/** @param {Operation} operation */
function took({ startedMs, endedMs }) {
  return Number(endedMs) ? duration(Math.max(0, Number(endedMs) - Number(startedMs))) : '';
}

/** @param {Operation} operation */
function progress({ state, progress }) {
  if (state !== 'RUNNING' || !progress) return '';
  const { done, total, unit, step } = progress;
  const known = Number(total) > 0;
  return html`${known && html`<${Meter} label="Progress" fraction=${Number(done) / Number(total)} />`}${' '}
    ${unit && `${count(done)}${known ? ` of ${count(total)}` : ''} ${unit} `}<span class="muted">${step}</span>`;
}

/**
 * @param {Operation} operation
 * @param {() => void} onDone
 */
function cancel({ id, kind, state, definitionKind, definitionName }, onDone) {
  if (state !== 'RUNNING' || !may('MANAGE', definitionKind ? `${definitionKind}/${definitionName}` : 'cluster'))
    return null;
  return html`<${ConfirmButton} small danger label="Cancel" confirmLabel="Stop the operation" title="Cancel ${kind} ${id}?" onDone=${onDone}
    run=${() => call('byssus.operations.v1.OperationService/CancelOperation', { id })}>
    The operation stops. Steps that it has completed are not undone.
  <//>`;
}
