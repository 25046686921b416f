// What the pages of a queue and of a change share: the query, badges and actions.
import { call } from '../../lib/api.js';
import { ConfirmButton } from '../../lib/confirm.js';
import { label } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { may } from '../../lib/session.js';
import { Badge } from '../../lib/ui.js';

/**
 * @typedef {byssus.mergequeue.v1.GetQueueResponse} Status
 * @typedef {byssus.mergequeue.v1.Change} Change
 * @typedef {Record<string, import('../../lib/ui.js').Tone>} Tones
 */

/** The limit of GetQueueRequest.most_ended. */
export const MAX_ENDED = 1000;
const END_TONES = /** @type {Tones} */ ({ WAITS: 'info', LANDED: 'ok', EVICTED: 'bad', DROPPED: 'warn' });
const CHECK_TONES = /** @type {Tones} */ ({ CHECK_RUNNING: 'info', CHECK_PASSED: 'ok', CHECK_FAILED: 'bad' });

/**
 * Polls the status of a queue.
 * @param {string} queue
 * @param {number} mostEnded how many finished changes to read
 */
export function useQueue(queue, mostEnded, everyMs = mostEnded === MAX_ENDED ? 2000 : 1000) {
  return useQuery(
    (signal) => call('byssus.mergequeue.v1.MergeQueueService/GetQueue', { queue, mostEnded }, signal),
    [queue, mostEnded],
    everyMs,
  );
}

/** @param {{status: Status}} props */
export function QueueBadge({ status: { paused, problem } }) {
  if (paused) return html`<${Badge} tone="warn">Paused<//>`;
  return problem ? html`<${Badge} tone="bad">Blocked<//>` : html`<${Badge} tone="ok">Running<//>`;
}

/** @param {{change: Change}} props */
export function ChangeBadge({ change: { end, cancelled } }) {
  const text = end === 'WAITS' ? (cancelled ? 'Cancelling' : 'Waiting') : label(end);
  return html`<${Badge} tone=${END_TONES[end]}>${text}<//>`;
}

/**
 * The checks of a waiting change. The text repeats the state, so that it does not depend on colour.
 * @param {{checks: byssus.mergequeue.v1.CheckStatus[]}} props
 */
export function Checks({ checks }) {
  return html`<span class="checks">
    ${checks.map(({ name, state }) => html`<${Badge} tone=${CHECK_TONES[state]}><span><b>${name}</b> ${label(state).replace('Check ', '')}</span><//>`)}
  </span>`;
}

/** @param {{id: string}} props */
export function Commit({ id }) {
  return html`<code title=${id}>${id.slice(0, 10)}</code>`;
}

/** @param {{queue: string, status: Status, onDone: () => void}} props */
export function PauseButton({ queue, status: { paused }, onDone }) {
  if (!may('MANAGE', `MergeQueue/${queue}`)) return null;
  /** @param {FormData} fields */
  const run = (fields) =>
    call('byssus.mergequeue.v1.MergeQueueService/PauseQueue', {
      queue,
      paused: !paused,
      reason: `${fields.get('reason') ?? ''}`,
    });
  const verb = paused ? 'Resume' : 'Pause';
  return html`<${ConfirmButton} label=${verb} title="${verb} the queue ${queue}?" run=${run} onDone=${onDone}>
    ${
      paused
        ? 'Changes that have passed their checks land immediately.'
        : html`Checks continue, but no change lands until the queue is resumed. A push that has already started completes.
          <label class="field">Reason<input name="reason" maxlength="200" required autofocus /></label>`
    }
  <//>`;
}

/** @param {{queue: string, change: Change, onDone: () => void, small?: boolean}} props */
export function ChangeActions({ queue, change, onDone, small }) {
  if (change.end !== 'WAITS' || change.cancelled) return null;
  const request = { queue, change: change.number };
  /** @param {FormData} fields */
  const prioritise = (fields) =>
    call('byssus.mergequeue.v1.MergeQueueService/PrioritiseChange', {
      ...request,
      priority: Number(fields.get('priority')),
    });
  const cancel = () => call('byssus.mergequeue.v1.MergeQueueService/CancelChange', request);
  const title = html`<p class="change-title">${change.title}</p>`;
  return html`<span class="change-actions">
    ${
      may('MANAGE', `MergeQueue/${queue}`) &&
      html`<${ConfirmButton} label="Prioritise" title="Change the priority of #${change.number}?" run=${prioritise}
        onDone=${onDone} small=${small}>
        ${title}Each level moves the change 20 places forward. The changes that it overtakes are checked again.
        <label class="field">Priority, from -100 to 100
          <input type="number" name="priority" min="-100" max="100" defaultValue=${Math.min(100, change.priority + 1)} required autofocus />
        </label>
      <//>`
    }
    ${
      may('WRITE', `MergeQueue/${queue}`) &&
      html`<${ConfirmButton} label="Cancel" confirmLabel="Remove from the queue" title="Cancel #${change.number}?" run=${cancel} onDone=${onDone} small=${small} danger>
        ${title}The change and all changes stacked on it leave the queue. A change that is already being pushed still lands.
      <//>`
    }
  </span>`;
}
