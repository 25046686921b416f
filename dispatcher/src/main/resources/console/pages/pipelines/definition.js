// The page of one definition.
import { call } from '../../lib/api.js';
import { listDefinitions } from '../../lib/definitions.js';
import { html, useState } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href, navigate } from '../../lib/router.js';
import { may } from '../../lib/session.js';
import { Loaded } from '../../lib/states.js';
import { Badge, Notice, Page, Tabs } from '../../lib/ui.js';
import { TableTail } from '../data/tail.js';
import { DeadLetters } from './dead-letters.js';
import { Generations, RollBack, Yaml } from './generations.js';
import { assess, keyOf } from './health.js';
import { PauseButton } from './pause.js';
import { Status } from './status.js';
import { Verifications } from './verifications.js';

/**
 * The properties of a tab. `health` is the element of `all` that belongs to the page's definition.
 * @typedef {{health: import('./health.js').Health, all: import('./health.js').Health[], query: URLSearchParams,
 *     reload: () => void}} TabProps
 */

const REFRESH_MS = 2000;

/**
 * A tab with `exists` is shown only for the definitions for which it returns a true value.
 * @type {{id: string, title: string, view: (props: TabProps) => unknown,
 *     exists?: (definition: byssus.definitions.v1.Definition) => unknown}[]}
 */
const TABS = [
  { id: '', title: 'Status', view: Status },
  { id: 'yaml', title: 'YAML', view: Yaml },
  { id: 'generations', title: 'Generations', view: Generations },
  { id: 'changes', title: 'Live changes', view: Changes, exists: ({ table }) => table },
  {
    id: 'dead-letters',
    title: 'Dead letters',
    view: DeadLetters,
    exists: ({ properties }) => properties?.hasDeadLetters,
  },
  {
    id: 'verification',
    title: 'Verification',
    view: Verifications,
    exists: ({ properties }) => properties?.verificationMethod || properties?.schedulesVerifications,
  },
];

/** @param {{kind: string, name: string, query: URLSearchParams}} props */
export function DefinitionPage({ kind, name, query }) {
  const loaded = useQuery((signal) => load(kind, name, signal), [kind, name], REFRESH_MS);
  const { reload } = loaded;
  const health = loaded.data?.health;
  const tabs = TABS.filter(({ exists }) => !exists || (health && exists(health.definition))).map((tab) => ({
    ...tab,
    href: href(['pipelines', kind, name], { tab: tab.id }),
  }));
  const tab = tabs.find(({ id }) => id === query.get('tab'));
  const previous = health?.definition.generations.find(({ state }) => state === 'KEPT');
  const [retained, setRetained] = useState(/** @type {string[]} */ ([]));
  /** @param {string[]} warnings */
  const paused = (warnings) => {
    setRetained(warnings);
    reload();
  };

  return html`<${Page} title=${name} crumbs=${[['Pipelines', href(['pipelines'])]]}
    badge=${html`<${Badge}>${kind}<//>${health && html`<${Badge} tone=${health.tone}>${health.state}<//>`}`}
    actions=${
      health &&
      html`${may('MANAGE', keyOf(health.definition)) && html`<button type="button" onClick=${() => navigate(href(['pipelines', 'edit'], { kind, name }))}>Edit</button>`}
        <${PauseButton} definition=${health.definition} onDone=${paused} />
        ${previous && html`<${RollBack} health=${health} target=${previous} onDone=${reload} />`}`
    }>
    ${health?.definition.pause && retained.map((text) => html`<${Notice} tone="warn" title="While it is paused">${text}<//>`)}
    <${Loaded} query=${loaded}>
      ${(/** @type {Awaited<ReturnType<typeof load>>} */ data) => html`<${Tabs} tabs=${tabs} current=${tab?.id ?? ''} />
        ${data.health && html`<${tab?.view ?? Status} ...${data} query=${query} reload=${reload} />`}`}
    <//>
  <//>`;
}

/** @param {TabProps} props */
function Changes({ health: { definition }, query }) {
  return html`<${TableTail} kind=${definition.kind} name=${definition.name} query=${query} />`;
}

/**
 * Reads the definition with its YAML texts, and the status of all others, which may be the cause of stale data.
 * @param {string} kind
 * @param {string} name
 * @param {AbortSignal} signal
 */
async function load(kind, name, signal) {
  const [{ definition }, listed] = await Promise.all([
    call('byssus.definitions.v1.DefinitionService/GetDefinition', { kind, name }, signal),
    listDefinitions({ withStatus: true }, signal),
  ]);
  const others = listed.filter((other) => keyOf(other) !== (definition && keyOf(definition)));
  const all = assess(definition ? [definition, ...others] : []);
  return { health: all[0], all };
}
