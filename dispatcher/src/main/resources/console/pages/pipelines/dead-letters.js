// The Dead letters tab of a sink: the rows that it could not write.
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
  if (!may('READ', `Sink/${definition.name}`)) return html`<${Forbidden} permission="read Sink/${definition.name}" />`;
  return html`<${Letters} sink=${definition.name} pageToken=${query.get('page') ?? ''} />`;
}

/** @param {{sink: string, pageToken: string}} props */
function Letters({ sink, pageToken }) {
  const page = useQuery(
    (signal) =>
      call('byssus.changes.v1.ChangeService/ListDeadLetters', { sink, pageSize: PAGE_SIZE, pageToken }, signal),
    [sink, pageToken],
    REFRESH_MS,
  );
  const first = () => replaceParameters({ page: '' });
  const replay = html`<${ConfirmButton} label="Replay" title="Replay all dead letters of ${sink}?"
    run=${() => call('byssus.changes.v1.ChangeService/ReplayDeadLetters', { sink })} onDone=${pageToken ? first : page.reload}>
    Byssus reads the rows from the database again and clears the list. A row that fails again is listed again.
  <//>`;
  const actions = Boolean(page.data?.letters.length) && may('MANAGE', `Sink/${sink}`) && replay;

  return html`<${Card} title="Dead letters" note="Rows that the sink could not write, oldest first" actions=${actions} flush>
    <${Loaded} query=${page}>
      ${(/** @type {byssus.changes.v1.ListDeadLettersResponse} */ { letters, nextPageToken }) => html`<div>
        <${Table} label="Dead letters" columns=${COLUMNS} rows=${letters}
          empty=${html`<${Empty} title="No dead letters" command="byssus changes dead-letters ${sink}" />`} />
        ${
          (pageToken || nextPageToken) &&
          html`<${TokenPager} next=${nextPageToken}>${plural(letters.length, 'row')} on this page<//>`
        }
      </div>`}
    <//>
  <//>`;
}

/** @type {import('../../lib/table.js').Column<byssus.changes.v1.DeadLetter>[]} */
const COLUMNS = [
  { title: 'Found', class: 'nowrap', cell: ({ foundMs }) => html`<${Time} ms=${foundMs} />` },
  { title: 'Table', class: 'nowrap', cell: ({ table }) => table },
  { title: 'Primary key', class: 'mono', cell: ({ key }) => html`<div class="long-text" tabindex="0">${key}</div>` },
  { title: 'Reason', cell: ({ reason }) => html`<div class="long-text">${reason}</div>` },
  { title: 'Partition', class: 'number', cell: ({ partition }) => partition },
  { title: 'Offset', class: 'number', cell: ({ offset }) => offset },
];
