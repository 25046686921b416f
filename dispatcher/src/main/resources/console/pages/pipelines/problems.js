import { plural } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { href } from '../../lib/router.js';
import { Notice } from '../../lib/ui.js';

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
