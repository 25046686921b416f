import { listDefinitions } from '../../lib/definitions.js';
import { plural } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href } from '../../lib/router.js';
import { Notice } from '../../lib/ui.js';
import { assess } from './health.js';

const MAX_NOTICES = 3;
const REFRESH_MS = 10_000;

/** @param {{kind: string, name: string}} props */
export function DefinitionLink({ kind, name }) {
  return html`<a href=${href(['pipelines', kind, name])}>${kind} ${name}</a>`;
}

/**
 * A problem, with a link to its definition.
 * @param {{problem: import('./health.js').Problem, lead?: string, affected?: number}} props `affected` is the number
 *     of definitions downstream
 */
export function ProblemNotice({ problem: { definition, generation, tone, state, part, text }, lead, affected }) {
  const place = [part, generation.state !== 'SERVING' && `generation ${generation.number}`].filter(Boolean).join(', ');
  const title = html`${lead}<${DefinitionLink} ...${definition} />${place && ` (${place})`}: ${state.toLowerCase()}
    ${affected ? html`<span class="affected">affects ${plural(affected, 'other definition')}</span>` : null}`;
  return html`<${Notice} tone=${tone} title=${title}><span class="problem-text">${text}</span><//>`;
}

/**
 * Explains why the results of some definitions may be stale or missing; empty if they are current.
 * @param {{select: (definition: import('./health.js').Definition) => boolean}} props
 */
export function StaleNotices({ select }) {
  const all = useQuery(async (signal) => assess(await listDefinitions({ withStatus: true }, signal)), [], REFRESH_MS);
  const selected = (all.data ?? []).filter(({ definition }) => select(definition));
  const problems = [...new Set(selected.flatMap(({ causes, problems }) => [...causes, ...problems]))];
  const building = selected.filter(({ generation }) => generation.state === 'BUILDING');
  return html`${problems
    .filter(({ generation }) => generation.state === 'SERVING')
    .slice(0, MAX_NOTICES)
    .map((problem) => html`<${ProblemNotice} problem=${problem} lead="May be stale because of " />`)}
    ${building
      .slice(0, MAX_NOTICES)
      .map(
        ({ definition }) =>
          html`<${Notice} tone="info"><${DefinitionLink} ...${definition} /> is still building, so its results are not shown.<//>`,
      )}`;
}
