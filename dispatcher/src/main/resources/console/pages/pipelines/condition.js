// The age and the condition that a read of derived results reports.
import { clock, duration, label } from '../../lib/format.js';
import { html, useMemo } from '../../lib/preact.js';
import { Advice, Notice } from '../../lib/ui.js';
import { STALE_AFTER_MS } from './health.js';

/**
 * A response of a service that reads results, or the context of a key-value read.
 * @typedef {{resultAgeMs?: string, resultCondition?: byssus.kv.v1.ResultCondition}} Read
 */

/**
 * Shows the age and the conditions of results. Place it above them, also if nothing was found. `reads` has an element
 * for each response that contributed to the results.
 * @param {{reads: (Read | undefined)[]}} props
 */
export function ResultCondition({ reads }) {
  // Records are not refreshed, so an age is only meaningful together with the time of its read.
  const readMs = useMemo(() => Date.now(), [reads[0]]);
  if (reads.length === 0) return null;
  const ages = reads.map((read) => Number(read?.resultAgeMs));
  const ageMs = Math.max(...ages);
  const age = `Read at ${clock(readMs)}, ${Number.isNaN(ageMs) ? 'of unknown age' : `at most ${duration(ageMs)} old`}`;
  const conditions = reads.flatMap((read) => read?.resultCondition ?? []);
  const causes = new Map(conditions.map(({ reason, code }) => [reason, code]));
  const stale = causes.size === 0 && ages.some((each) => each > STALE_AFTER_MS);

  return html`<div class="condition">
    ${[...causes].map(([reason, code]) => html`<${Notice} tone="warn" title=${label(code)}><${Advice} text=${reason} /><//>`)}
    ${stale && html`<${Notice} tone="warn" title="Stale">Recent changes may be missing from these results.<//>`}
    <p class="muted">${age}</p>
  </div>`;
}
