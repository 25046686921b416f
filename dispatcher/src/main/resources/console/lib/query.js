import { ApiError } from './api.js';
import { useEffect, useMemo, useState } from './preact.js';

/**
 * The state of a request. After a failed refresh, `data` still holds the previous result.
 * @template T
 * @typedef {{data?: T, error?: Error, reload: () => void}} Query
 */

/**
 * Loads data, and loads it again when `inputs` change. With `everyMs`, the next request starts that long after the
 * previous one has ended, so a slow cluster does not accumulate requests. A hidden browser tab does not poll.
 * @template T
 * @param {(signal: AbortSignal) => Promise<T>} load
 * @param {unknown[]} inputs the values that `load` depends on
 * @param {number} [everyMs]
 * @returns {Query<T>}
 */
export function useQuery(load, inputs, everyMs) {
  // A result is stored per set of inputs, so that a page never shows the data of its previous address.
  const result = useMemo(() => /** @type {{data?: T, error?: Error}} */ ({}), inputs);
  const [, setResponses] = useState(0);
  const [reloads, setReloads] = useState(0);

  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    let timer = 0;
    async function refresh() {
      try {
        const data = await load(signal);
        if (signal.aborted) return;
        result.data = data;
        result.error = undefined;
      } catch (error) {
        if (signal.aborted) return;
        result.error = asError(error);
        if (isFinal(error)) result.data = undefined;
      }
      setResponses((responses) => responses + 1);
      if (everyMs) timer = setTimeout(refreshIfVisible, everyMs);
    }
    function refreshIfVisible() {
      if (document.hidden) document.addEventListener('visibilitychange', refreshIfVisible, { once: true, signal });
      else refresh();
    }
    refresh();
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [result, reloads, everyMs]);

  return { ...result, reload: () => setReloads((count) => count + 1) };
}

/**
 * Whether an error invalidates earlier results, because the resource is gone or the caller may no longer see it.
 * @param {unknown} error
 */
function isFinal(error) {
  if (!(error instanceof ApiError)) return false;
  return ['not_found', 'permission_denied'].includes(error.code) || error.reason === 'RESULT_HELD';
}

/**
 * Returns a caught value as an error. An error that does not come from the API is a bug in the console, and is logged.
 * @param {unknown} error
 */
export function asError(error) {
  if (!(error instanceof ApiError)) console.error(error);
  return error instanceof Error ? error : new Error(String(error));
}
