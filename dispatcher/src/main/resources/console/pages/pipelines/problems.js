import { duration, plural } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { href } from '../../lib/router.js';
import { Badge, Notice } from '../../lib/ui.js';
import { partsOf } from './health.js';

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

/** @param {{health: import('./health.js').Health}} props */
export function StateBadge({ health }) {
  return html`<${Badge} tone=${health.tone} title=${explain(health)}>${health.state}<//>`;
}

/**
 * Why a definition needs attention, or else its first warning.
 * @param {import('./health.js').Health} health
 */
export function explain({ problems: [problem], causes: [cause], freshness, generation, warnings: [warning] }) {
  if (problem) return problem.text;
  if (cause) return `${cause.definition.kind} ${cause.definition.name}: ${cause.text}`;
  if (freshness?.stale) return freshness.heldBy || `The results are ${duration(freshness.ageMs)} old.`;
  const queue = partsOf(generation).find(({ reason }) => reason === 'QUEUE_PAUSED' || reason === 'QUEUE_BLOCKED');
  return queue ? `The queue does not land changes; see 'byssus mq status'. ${queue.progress}` : warning;
}
