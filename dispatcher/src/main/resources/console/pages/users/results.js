// Reads one user's results from all definitions.
import { call } from '../../lib/api.js';

/**
 * A result. Sessions and segment memberships have an end. `value` is the stored JSON text.
 * @typedef {{key: string, kind: string, name: string, id: string, start: number, end?: number, value: string}} Entry
 */

/** The limits of SignalService.Query. */
const MAX_NAMES = 20;
const MAX_TIES = 1000;

export const MAX_RESULTS = 200;

/**
 * Returns the results that overlap a period, newest first. If a definition has more than MAX_RESULTS of them, the
 * period is shortened to start at `cut`, so that no definition has a gap in the timeline. `crowded` names the
 * definitions whose results of one time do not fit into a response.
 * @param {import('./index.js').Source[]} sources
 * @param {string} user
 * @param {{from?: number, to?: number}} period
 * @param {AbortSignal} signal
 * @returns {Promise<{entries: Entry[], reads: import('../pipelines/condition.js').Read[], crowded: string[], cut?: number}>}
 */
export async function readResults(sources, user, { from = -Infinity, to }, signal) {
  const entries = /** @type {Entry[]} */ ([]);
  const reads = /** @type {byssus.signals.v1.QueryResponse[]} */ ([]);
  const crowded = [];
  /** @param {byssus.Input<byssus.signals.v1.QueryRequest>} fields */
  async function query(fields) {
    // Without `fromMs`, the results include a session or membership that began before the period.
    const request = { users: [user], latest: MAX_RESULTS, toMs: to?.toString(), ...fields };
    const response = await call('byssus.signals.v1.SignalService/Query', request, signal);
    reads.push(response);
    return response.results;
  }
  let cut = -Infinity;
  for (let i = 0; i < sources.length; i += MAX_NAMES) {
    const batch = sources.slice(i, i + MAX_NAMES);
    const all = await query({ names: batch.map(({ name }) => name) });
    for (const [position, source] of batch.entries()) {
      const names = [source.name];
      let own = all[position];
      // A response of 3 MiB has no room for the last definitions.
      if (own?.more && own.results.length === 0) [own] = await query({ names });
      let found = own?.results ?? [];
      const oldest = Number(found.at(-1)?.timeMs);
      if (own?.more && oldest >= from) {
        cut = Math.max(cut, oldest);
        // The next page ends before `cut`, so this page needs all results of that time.
        const [ties] = await query({ names, fromMs: `${oldest}`, toMs: `${oldest + 1}`, latest: MAX_TIES });
        found = [...found.filter(({ timeMs }) => Number(timeMs) > oldest), ...(ties?.results ?? [])];
        if (ties?.more) crowded.push(source.name);
      }
      entries.push(...found.map((result) => entry(source, result)));
    }
  }
  const first = Math.max(from, cut);
  return {
    entries: entries
      .filter(({ start, end = start }) => start >= first || end > first)
      .sort((a, b) => b.start - a.start),
    reads,
    crowded,
    cut: Number.isFinite(cut) ? cut : undefined,
  };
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
