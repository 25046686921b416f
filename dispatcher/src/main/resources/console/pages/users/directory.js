// The start of the Users area: the members of a segment, and the definitions that have per-user results.
import { call } from '../../lib/api.js';
import { plural } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href, replaceParameters } from '../../lib/router.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Table, TokenPager } from '../../lib/table.js';
import { Card, Time } from '../../lib/ui.js';
import { ResultCondition } from '../pipelines/condition.js';

/** @typedef {import('./index.js').Source} Source */

const PAGE_SIZE = 15;
const REFRESH_MS = 10_000;

/** @param {{sources: Source[], query: URLSearchParams}} props */
export function Directory({ sources, query }) {
  const segments = sources.filter(({ kind }) => kind === 'Segment').map(({ name }) => name);
  const segment = query.get('segment') ?? segments[0];
  return html`<div class="columns">
    ${
      segment
        ? html`<${Members} segments=${segments} segment=${segment} pageToken=${query.get('page') ?? ''} />`
        : html`<${Card}><${Empty} title="Enter a user to see the timeline" command="byssus apply -f FILE">
            If you apply a definition of the kind Segment, its members are listed here.
          <//><//>`
    }
    <${Card} title="Definitions" note="A timeline shows the results of these" flush>
      <${Table} label="Definitions" columns=${SOURCE_COLUMNS} rows=${sources} pageSize=${PAGE_SIZE} parameter="definitions" />
    <//>
  </div>`;
}

/** @param {{segments: string[], segment: string, pageToken: string}} props */
function Members({ segments, segment, pageToken }) {
  const page = useQuery(
    (signal) =>
      call('byssus.signals.v1.SignalService/ListMembers', { segment, pageSize: PAGE_SIZE, pageToken }, signal),
    [segment, pageToken],
    REFRESH_MS,
  );
  /** @param {{currentTarget: HTMLSelectElement}} event */
  const onChange = (event) => replaceParameters({ segment: event.currentTarget.value, page: '' });
  const choice = html`<select aria-label="Segment" value=${segment} onChange=${onChange}>
    ${segments.map((name) => html`<option value=${name}>${name}</option>`)}
  </select>`;
  const empty = html`<${Empty} title=${pageToken ? 'No more members' : 'No members'} command="byssus signals send TOPIC FILE">
    A user enters a segment with an event that meets the segment's condition.
  <//>`;

  return html`<${Card} title="Members of a segment" actions=${choice} flush>
    <${Loaded} query=${page}>
      ${(/** @type {byssus.signals.v1.ListMembersResponse} */ { members, nextPageToken }) => html`<div>
        <${ResultCondition} reads=${[page.data]} />
        <${Table} label="Members" columns=${MEMBER_COLUMNS} rows=${members} empty=${empty}
          rowKey=${(/** @type {byssus.signals.v1.Member} */ { user }) => user} />
        ${
          (pageToken || nextPageToken) &&
          html`<${TokenPager} next=${nextPageToken}>${plural(members.length, 'member')} on this page<//>`
        }
      </div>`}
    <//>
  <//>`;
}

/** @type {import('../../lib/table.js').Column<byssus.signals.v1.Member>[]} */
const MEMBER_COLUMNS = [
  { title: 'User', class: 'clip', cell: ({ user }) => html`<a href=${href(['users', user])}>${user}</a>` },
  { title: 'Entered', class: 'nowrap', cell: ({ sinceMs }) => html`<${Time} ms=${sinceMs} />` },
  { title: 'Ends', class: 'nowrap', cell: ({ untilMs }) => html`<${Time} ms=${untilMs} />` },
];

/** @type {import('../../lib/table.js').Column<Source>[]} */
const SOURCE_COLUMNS = [
  {
    title: 'Name',
    class: 'clip',
    cell: ({ kind, name }) => html`<a href=${href(['pipelines', kind, name])}>${name}</a>`,
  },
  { title: 'Kind', cell: ({ kind }) => kind },
];
