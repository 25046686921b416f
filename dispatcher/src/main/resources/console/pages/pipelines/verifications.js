// The Verification tab of a sink, a view or a verification schedule: the runs of the last week, and their results.
import { allPages, call } from '../../lib/api.js';
import { ConfirmButton } from '../../lib/confirm.js';
import { count, duration, label, operationArgument, plural } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { hrefWith, replaceParameters } from '../../lib/router.js';
import { may } from '../../lib/session.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Table } from '../../lib/table.js';
import { Badge, Card, Time } from '../../lib/ui.js';

/** @typedef {byssus.operations.v1.Operation} Operation */

const REFRESH_MS = 2000;

/** @param {import('./definition.js').TabProps} props */
export function Verifications({ health: { definition, generation }, all, query }) {
  const schedule = definition.properties?.schedulesVerifications ? definition.name : undefined;
  const { kind, name } = (schedule && generation.inputs[0]) || definition;
  const runs = useQuery(
    async (signal) => {
      const operations = await allPages(
        (pageToken) =>
          call('byssus.operations.v1.OperationService/ListOperations', { pageSize: 1000, pageToken }, signal),
        (response) => response.operations,
      );
      return operations
        .filter((run) => run.kind === 'verify' && run.definitionKind === kind && run.definitionName === name)
        .filter((run) => !schedule || run.arguments.schedule === schedule);
    },
    [kind, name, schedule],
    REFRESH_MS,
  );
  /** @param {FormData} fields */
  async function start(fields) {
    const request = { kind: 'verify', definitionKind: kind, definitionName: name };
    /** @type {Record<string, string>} */
    const options = fields.has('repair') ? { repair: 'true' } : {};
    await call('byssus.operations.v1.OperationService/StartOperation', { ...request, arguments: options });
    replaceParameters({ run: '', page: '' });
  }
  // The subject of a schedule is missing if the caller may not describe it.
  const subject = all.find((each) => each.definition.kind === kind && each.definition.name === name)?.definition;
  const method = subject?.properties?.verificationMethod;
  const verify = html`<${ConfirmButton} label="Verify" title="Verify ${kind} ${name}?" run=${start} onDone=${runs.reload}>
    <p>${method} Writes are not paused.</p>
    <p class="option"><label><input type="checkbox" name="repair" /> Repair the differences</label></p>
  <//>`;
  const command = method && `${subject.properties?.verificationCommand} ${name}`;
  const shown = runs.data?.find(({ id }) => id === query.get('run')) ?? runs.data?.[0];

  return html`<${Card} title="Verifications" note="Results are kept for a week"
      actions=${!schedule && may('MANAGE', `${kind}/${name}`) && verify} flush>
      <${Loaded} query=${runs}>
        ${(/** @type {Operation[]} */ rows) => html`<${Table} label="Verifications" columns=${COLUMNS} rows=${rows}
          pageSize=${10} parameter="page" selected=${(/** @type {Operation} */ run) => run === shown}
          empty=${html`<${Empty} title="No verification in the last week" command=${command}>${method}<//>`} />`}
      <//>
    <//>
    ${
      shown &&
      html`<${Card} title="Result of operation ${shown.id}" flush>
        <pre class="listing" tabindex="0">${shown.result || shown.error || shown.progress?.step || label(shown.state)}</pre>
      <//>`
    }`;
}

/** @param {Operation} run */
function outcome({ state, progress }) {
  if (state !== 'SUCCEEDED') {
    return html`<${Badge} tone=${state === 'FAILED' ? 'bad' : state === 'RUNNING' ? 'info' : 'neutral'}>${label(state)}<//>`;
  }
  const problems = progress?.problems ?? '0';
  if (problems === '0') return html`<${Badge} tone="ok">No differences remain<//>`;
  return html`<${Badge} tone="bad">${plural(problems, 'difference')}<//>`;
}

/** @type {import('../../lib/table.js').Column<Operation>[]} */
const COLUMNS = [
  { title: 'Operation', cell: ({ id }) => html`<a href=${hrefWith({ run: id })}>${id}</a>` },
  { title: 'Outcome', cell: outcome },
  {
    title: 'Compared',
    class: 'number',
    cell: ({ progress }) => (progress ? `${count(progress.done)} ${progress.unit}` : '–'),
  },
  { title: 'Started', class: 'nowrap', cell: ({ startedMs }) => html`<${Time} ms=${startedMs} />` },
  {
    title: 'Duration',
    class: 'number',
    cell: ({ startedMs, endedMs }) => (Number(endedMs) ? duration(Number(endedMs) - Number(startedMs)) : '–'),
  },
  {
    title: 'Options',
    class: 'clip',
    cell: (run) =>
      Object.entries(run.arguments)
        .map(([name, value]) => `${name}: ${operationArgument(name, value)}`)
        .join(', '),
  },
];
