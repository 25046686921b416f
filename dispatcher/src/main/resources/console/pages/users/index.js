// The Users area: `#/users` finds a user, and `#/users/USER` shows the user's timeline.
import { listDefinitions } from '../../lib/definitions.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href, navigate } from '../../lib/router.js';
import { may } from '../../lib/session.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Card, Notice, Page } from '../../lib/ui.js';
import { DefinitionLink } from '../pipelines/problems.js';
import { Directory } from './directory.js';
import { UserTimeline } from './user.js';
import { AggregateValues } from './values.js';

/**
 * A definition whose results the caller may read.
 * @typedef {{kind: string, name: string}} Source
 */

const KINDS = ['Aggregate', 'Segment', 'Session', 'Signal'];
const REFRESH_MS = 5000;
const MAX_NOTICES = 3;

/** @param {import('../../lib/router.js').Route} route */
export default function Users({ path: [user], query }) {
  const sources = useQuery(listSources, [], REFRESH_MS);
  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  function find(event) {
    event.preventDefault();
    navigate(href(['users', `${new FormData(event.currentTarget).get('user')}`]));
  }
  const search = html`<form class="row" onSubmit=${find}>
    <input type="search" name="user" aria-label="User" placeholder="User, as in the events" required />
    <button type="submit" class="primary">Show timeline</button>
  </form>`;

  return html`<${Page} title=${user ?? 'Users'} crumbs=${user ? [['Users', href(['users'])]] : []} actions=${search}>
    ${sources.data?.building
      .slice(0, MAX_NOTICES)
      .map(
        (source) =>
          html`<${Notice}><${DefinitionLink} ...${source} /> is still building, so its results are not shown.<//>`,
      )}
    <${Loaded} query=${sources}>
      ${(/** @type {{serving: Source[]}} */ { serving }) => {
        if (serving.length > 0)
          return html`<${user ? User : Directory} user=${user} sources=${serving} query=${query} />`;
        return html`<${Card}><${Empty} title="No signal, segment or session to read" command="byssus apply -f FILE">
          Definitions of the kinds Signal, Segment, Session and Aggregate compute per-user results from events.
          A new definition appears here when it is serving; the Pipelines page shows its progress.
        <//><//>`;
      }}
    <//>
  <//>`;
}

/** @param {{user: string, sources: Source[], query: URLSearchParams}} props */
function User({ user, sources, query }) {
  const names = sources.filter(({ kind }) => kind === 'Aggregate').map(({ name }) => name);
  const timed = sources.filter(({ kind }) => kind !== 'Aggregate');
  return html`${names.length > 0 && html`<${AggregateValues} user=${user} names=${names} />`}
    ${timed.length > 0 && html`<${UserTimeline} user=${user} sources=${timed} query=${query} />`}`;
}

/**
 * @param {AbortSignal} signal
 * @returns {Promise<{serving: Source[], building: Source[]}>}
 */
async function listSources(signal) {
  const all = (await listDefinitions({}, signal)).filter(
    ({ kind, name }) => KINDS.includes(kind) && may('READ', `namespace/${name}`),
  );
  const serving = all.filter(({ name, generations }) =>
    generations.some(({ state, namespaces }) => state === 'SERVING' && Object.hasOwn(namespaces, name)),
  );
  const building = all.filter((each) => !serving.includes(each) && each.generations[0]?.state === 'BUILDING');
  return { serving, building };
}
