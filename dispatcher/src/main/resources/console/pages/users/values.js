// The current values of each aggregate for one user or group key.
import { call } from '../../lib/api.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { Loaded } from '../../lib/states.js';
import { Badge, Card } from '../../lib/ui.js';
import { Value } from '../../lib/value.js';
import { ResultCondition } from '../pipelines/condition.js';

const REFRESH_MS = 3000;
const STALE = 'The key has more than 10,000 events, so these are the values that a replayer last computed';

/** @param {{user: string, names: string[]}} props */
export function AggregateValues({ user, names }) {
  return html`<div class="columns">${names.map((name) => html`<${Values} key=${name} name=${name} user=${user} />`)}</div>`;
}

/** @param {{user: string, name: string}} props */
function Values({ user, name }) {
  const read = useQuery(
    (signal) => call('byssus.signals.v1.SignalService/GetValues', { names: [name], keys: [user] }, signal),
    [name, user],
    REFRESH_MS,
  );
  const note = read.data?.results[0]?.stale ? html`<${Badge} tone="warn" title=${STALE}>Stale<//>` : 'Aggregate';
  return html`<${Card} title=${name} note=${note}>
    <${Loaded} query=${read}>
      ${(
        /** @type {byssus.signals.v1.GetValuesResponse} */ { results },
      ) => html`<${ResultCondition} reads=${[read.data]} />
        <${Value} text=${results[0]?.values} />`}
    <//>
  <//>`;
}
