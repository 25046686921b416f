// Reads one user's results from all definitions.
import { call } from '../../lib/api.js';

/**
 * A result. Sessions and segment memberships have an end. `value` is the stored JSON text.
 * @typedef {{key: string, kind: string, name: string, id: string, start: number, end?: number, value: string}} Entry
 */

/** The limit of SignalService.Query. */
const MAX_NAMES = 20;
export const MAX_RESULTS = 200;

/**
 * Returns the results that overlap a period, newest first. If a definition has more than MAX_RESULTS of them, the
 * period is shortened to start at `cut`, so that no definition has a gap in the timeline.
 * @param {import('./index.js').Source[]} sources
 * @param {string} user
 * @param {{from?: number, to?: number}} period
 * @param {AbortSignal} signal
 * @returns {Promise<{entries: Entry[], cut?: number}>}
 */
export async function readResults(sources, user, { from = -Infinity, to }, signal) {
  const entries = /** @type {Entry[]} */ ([]);
  let cut = -Infinity;
  for (let i = 0; i < sources.length; i += MAX_NAMES) {
    const batch = sources.slice(i, i + MAX_NAMES);
    // The request has no `fromMs`, which would omit a session or membership that began before the period.
    const request = { names: batch.map(({ name }) => name), users: [user], latest: MAX_RESULTS, toMs: to?.toString() };
    const response = await call('byssus.signals.v1.SignalService/Query', request, signal);
    for (const [position, source] of batch.entries()) {
      let own = response.results[position];
      // A response of 3 MiB has no room for the last definitions.
      if (own?.more && own.results.length === 0) {
        [own] = (
          await call('byssus.signals.v1.SignalService/Query', { ...request, names: [source.name] }, signal)
        ).results;
      }
      const found = (own?.results ?? []).map((result) => entry(source, result));
      const oldest = found.at(-1);
      if (own?.more && oldest && oldest.start >= from) cut = Math.max(cut, oldest.start);
      const showsPresent = source.kind === 'Session' && to === undefined;
      entries.push(...(showsPresent ? await untilCurrent(found, user, signal) : found));
    }
  }
  const first = Math.max(from, cut);
  return {
    entries: entries
      .filter(({ start, end = start }) => start >= first || end > first)
      .sort((a, b) => b.start - a.start),
    cut: Number.isFinite(cut) ? cut : undefined,
  };
}

/**
 * Omits the sliding windows that start after the current one, because they hold only a part of its events.
 * @param {Entry[]} sessions of one definition, newest first
 * @param {string} user
 * @param {AbortSignal} signal
 */
async function untilCurrent(sessions, user, signal) {
  const [newest, next] = sessions;
  if (!newest || !next || (next.end ?? 0) <= newest.start) return sessions;
  const request = { name: newest.name, users: [user] };
  const { results } = await call('byssus.signals.v1.SignalService/GetCurrent', request, signal);
  const current = results[0]?.results[0];
  return current ? sessions.filter(({ start }) => start <= Number(current.timeMs)) : sessions;
}

/**
 * @param {import('./index.js').Source} source
 * @param {byssus.signals.v1.Result} result
 * @returns {Entry}
 */
function entry({ kind, name }, { timeMs, id, value }) {
  const end = kind === 'Signal' ? undefined : Date.parse(JSON.parse(value).end);
  return { key: `${name}/${timeMs}/${id}`, kind, name, id, start: Number(timeMs), end, value };
}
