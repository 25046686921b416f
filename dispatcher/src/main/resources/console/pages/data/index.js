// The Data area: `#/data` and `#/data/NAMESPACE`.
import { call } from '../../lib/api.js';
import { listDefinitions } from '../../lib/definitions.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href } from '../../lib/router.js';
import { may } from '../../lib/session.js';
import { Forbidden, Loaded } from '../../lib/states.js';
import { Card, Page, Tabs } from '../../lib/ui.js';
import { assess } from '../pipelines/health.js';
import { DefinitionLink, StateBadge } from '../pipelines/problems.js';
import { Find } from './find.js';
import { Namespaces } from './namespaces.js';
import { Records } from './records.js';
import { Settings } from './settings.js';
import { Tail } from './tail.js';
import { Traffic } from './traffic.js';
import { sizeSummary } from './usage.js';

/**
 * What the views of a namespace receive. `owner` is the definition that writes it, if the caller may see that.
 * @typedef {{name: string, namespace: byssus.admin.v1.Namespace, sizes?: byssus.admin.v1.NamespaceSizes,
 *     owner?: byssus.definitions.v1.Definition, query: URLSearchParams}} NamespaceView
 */

const REFRESH_MS = 10_000;

const VIEWS = [
  { id: '', title: 'Records', view: Records },
  { id: 'find', title: 'Query an index', view: Find, kind: 'View' },
  { id: 'changes', title: 'Live changes', view: Tail },
  { id: 'traffic', title: 'Traffic', view: Traffic },
  { id: 'settings', title: 'Settings and quota', view: Settings },
];

/** @param {import('../../lib/router.js').Route} route */
export default function DataPage({ path: [name], query }) {
  return name ? html`<${NamespacePage} name=${name} query=${query} />` : html`<${Namespaces} query=${query} />`;
}

/** @param {{name: string, query: URLSearchParams}} props */
function NamespacePage({ name, query }) {
  const described = useQuery(
    (signal) => call('byssus.admin.v1.AdminService/DescribeNamespace', { name }, signal),
    [name],
    REFRESH_MS,
  );
  const served = described.data?.namespace?.servedAs;
  const found = useQuery(
    async (signal) => ({ health: served ? await findOwner(served, signal) : undefined }),
    [served],
    REFRESH_MS,
  );
  const health = found.data?.health;
  const owner = health?.definition;
  const current = VIEWS.find(({ id }) => id === query.get('tab')) ?? { id: '', view: Records };
  const offered = VIEWS.filter(({ id, kind }) => !kind || kind === owner?.kind || id === current.id);
  const tabs = offered.map(({ id, title }) => ({ id, title, href: href(['data', name], { tab: id }) }));
  const summary = html`<span class="muted">${sizeSummary(described.data?.sizes)}</span>`;
  const writer =
    health &&
    html`<span class="muted">Written by <${DefinitionLink} ...${owner} /></span>
      ${!found.error && html`<${StateBadge} health=${health} />`}`;

  /** @param {byssus.admin.v1.DescribeNamespaceResponse} response */
  function content({ namespace, sizes }) {
    if (!['settings', 'traffic'].includes(current.id) && !may('READ', `namespace/${name}`)) {
      return html`<${Card}><${Forbidden} permission="read namespace/${name}" /><//>`;
    }
    // The owner determines which stream has the changes.
    if (current.id === 'changes' && !found.data) return html`<${Loaded} query=${found} />`;
    return html`<${current.view} name=${name} namespace=${namespace} sizes=${sizes} owner=${owner} query=${query} />`;
  }

  return html`<${Page} title=${name} crumbs=${[['Data', href(['data'])]]} badge=${summary} actions=${writer}>
    <${Tabs} tabs=${tabs} current=${current.id} />
    <${Loaded} query=${described}>${content}<//>
  <//>`;
}

/**
 * @param {string} name
 * @param {AbortSignal} signal
 */
async function findOwner(name, signal) {
  return assess(await listDefinitions({ withStatus: true }, signal)).find(
    ({ generation: { state, namespaces } }) => state === 'SERVING' && Object.hasOwn(namespaces, name),
  );
}
