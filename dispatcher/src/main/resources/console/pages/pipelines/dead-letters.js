// The Dead letters tab of a definition: the inputs that it could not process.
import { call } from '../../lib/api.js';
import { ConfirmButton } from '../../lib/confirm.js';
import { plural } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { replaceParameters } from '../../lib/router.js';
import { may } from '../../lib/session.js';
import { Empty, Forbidden, Loaded } from '../../lib/states.js';
import { Table, TokenPager } from '../../lib/table.js';
import { Card, Time } from '../../lib/ui.js';

const PAGE_SIZE = 50;
const REFRESH_MS = 5000;

/** @param {import('./definition.js').TabProps} props */
export function DeadLetters({ health: { definition }, query }) {
  const { kind, name } = definition;
  if (!may('READ', `${kind}/${name}`)) return html`<${Forbidden} permission="read ${kind}/${name}" />`;
  const id = query.get('letter');
  if (id) return html`<${Letter} definition="${kind}/${name}" id=${id} />`;
  return html`<${Letters} kind=${kind} name=${name} replays=${definition.properties?.replaysDeadLetters}
    pageToken=${query.get('page') ?? ''} />`;
}

/** @param {{definition: string, id: string}} props */
function Letter({ definition, id }) {
  const content = useQuery(
    (signal) => call('byssus.changes.v1.ChangeService/GetDeadLetter', { definition, id }, signal),
    [definition, id],
  );
  const back = html`<button type="button" onClick=${() => replaceParameters({ letter: '' })}>Back to the list</button>`;
  return html`<${Card} title="Dead letter ${id}" actions=${back}>
    <${Loaded} query=${content}>
      ${(/** @type {byssus.changes.v1.GetDeadLetterResponse} */ { headers, value, valueBytes }) => {
        const bytes = Uint8Array.from(atob(value), (char) => char.charCodeAt(0));
        return html`<div class="stack">
          <pre class="code" aria-label="Headers" tabindex="0">${headers.join('\n')}</pre>
          <p>Value: ${bytes.length} of ${plural(Number(valueBytes), 'byte')}</p>
          <pre class="code" aria-label="Value" tabindex="0">${new TextDecoder().decode(bytes)}</pre>
        </div>`;
      }}
    <//>
  <//>`;
}

/** @param {{kind: string, name: string, replays?: boolean, pageToken: string}} props */
function Letters({ kind, name, replays, pageToken }) {
  const sink = `${kind}/${name}`;
  const page = useQuery(
    (signal) =>
      call('byssus.changes.v1.ChangeService/ListDeadLetters', { sink, pageSize: PAGE_SIZE, pageToken }, signal),
    [sink, pageToken],
    REFRESH_MS,
  );
  const first = () => replaceParameters({ page: '' });
  const run = () =>
    replays
      ? call('byssus.changes.v1.ChangeService/ReplayDeadLetters', { sink: name })
      : call('byssus.definitions.v1.DefinitionService/RebuildDefinition', { kind, name });
  const effect = replays
    ? 'Byssus writes the current state of the rows and clears the list.'
    : 'Byssus rebuilds this definition from all its inputs, and then those that read it. The results and this list change when the new generation serves.';
  const replay = html`<${ConfirmButton} label="Replay" title="Replay all dead letters of ${name}?"
    run=${run} onDone=${pageToken ? first : page.reload}>
    ${effect} An input that fails again is listed again.
  <//>`;
  const actions = Boolean(page.data?.letters.length) && may('MANAGE', sink) && replay;

  return html`<${Card} title="Dead letters" note="Inputs that could not be processed, oldest first" actions=${actions} flush>
    <${Loaded} query=${page}>
      ${(/** @type {byssus.changes.v1.ListDeadLettersResponse} */ { letters, nextPageToken }) => html`<div>
        <${Table} label="Dead letters" columns=${COLUMNS} rows=${letters}
          empty=${html`<${Empty} title="No dead letters" command="byssus dead-letters ${sink}" />`} />
        ${
          (pageToken || nextPageToken) &&
          html`<${TokenPager} next=${nextPageToken}>${plural(letters.length, 'letter')} on this page<//>`
        }
      </div>`}
    <//>
  <//>`;
}

/** @type {import('../../lib/table.js').Column<byssus.changes.v1.DeadLetter>[]} */
const COLUMNS = [
  { title: 'Found', class: 'nowrap', cell: ({ foundMs }) => html`<${Time} ms=${foundMs} />` },
  { title: 'Input', class: 'nowrap', cell: ({ table }) => table },
  { title: 'Key', class: 'mono', cell: ({ key }) => html`<div class="long-text" tabindex="0">${key}</div>` },
  { title: 'Reason', cell: ({ reason }) => html`<div class="long-text">${reason}</div>` },
  { title: 'Partition', class: 'number', cell: ({ partition }) => partition },
  { title: 'Offset', class: 'number', cell: ({ offset }) => offset },
  {
    title: 'Record',
    cell: ({ id }) => html`<button type="button" onClick=${() => replaceParameters({ letter: id })}>Open</button>`,
  },
];
