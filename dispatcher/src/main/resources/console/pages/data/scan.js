// Reads one page of records, from a partition or from a whole namespace.
import { call, stream } from '../../lib/api.js';

/**
 * @typedef {{key: byssus.kv.v1.Key, value: string}} Row
 * @typedef {{rows: Row[], next: string, reads: (byssus.kv.v1.ReadContext | undefined)[]}} RecordPage `next` is empty on
 *     the last page
 */

const PAGE_SIZE = 25;
/** Browsers open six connections to a host, and the rest of the page needs some. */
const PARALLEL_SHARDS = 4;

/**
 * Reads the records of a partition whose sort keys begin with that of `start`.
 * @param {string} namespace
 * @param {byssus.kv.v1.Key} start
 * @param {string} pageToken
 * @param {AbortSignal} signal
 * @returns {Promise<RecordPage>}
 */
export function scanPartition(namespace, { partitionKey, sortKey }, pageToken, signal) {
  const request = {
    namespace,
    partitionKey,
    ...(sortKey ? { prefix: sortKey } : {}),
    limit: `${PAGE_SIZE}`,
    pageToken,
  };
  return collect(stream('byssus.kv.v1.KvService/Scan', request, signal), (page) =>
    page.records.map(({ sortKey, value }) => ({ key: { partitionKey, sortKey }, value })),
  );
}

/**
 * Reads the shards in order until the page is full.
 * @param {string} namespace
 * @param {string} cursor `SHARD:TOKEN`, or empty for the first page
 * @param {(shard: number, shards: number) => void} onProgress
 * @param {AbortSignal} signal
 * @returns {Promise<RecordPage>}
 */
export async function scanNamespace(namespace, cursor, onProgress, signal) {
  const { shardCount } = await call('byssus.kv.v1.KvService/Resolve', { namespace }, signal);
  const [, number = '0', token = ''] = /^(\d+):(.*)$/.exec(cursor) ?? [];
  const first = Number(number);
  /** @type {Row[]} */
  const rows = [];
  /** @type {RecordPage['reads']} */
  const reads = [];
  /** @param {number} shard */
  function read(shard) {
    const request = { namespace, shard, limit: `${PAGE_SIZE - rows.length}`, pageToken: shard === first ? token : '' };
    return collect(stream('byssus.kv.v1.KvService/ScanShard', request, signal), (page) =>
      page.records.flatMap(({ key, record }) => (key && record ? [{ key, value: record.value }] : [])),
    );
  }

  // One shard usually fills the page, so the first is read alone.
  for (let shard = first, batch = 1; shard < shardCount; batch = PARALLEL_SHARDS) {
    onProgress(shard, shardCount);
    const pending = Array.from({ length: Math.min(batch, shardCount - shard) }, (_, i) => read(shard + i));
    for (const early of await Promise.all(pending)) {
      // A token continues after the last record of its response, so a surplus cannot be cut off.
      const page = rows.length + early.rows.length > PAGE_SIZE ? await read(shard) : early;
      rows.push(...page.rows);
      reads.push(...page.reads);
      if (page.next) return { rows, reads, next: `${shard}:${page.next}` };
      shard++;
      if (rows.length === PAGE_SIZE) return { rows, reads, next: shard < shardCount ? `${shard}:` : '' };
    }
  }
  return { rows, reads, next: '' };
}

/**
 * @template {{nextPageToken: string, context?: byssus.kv.v1.ReadContext}} R
 * @param {AsyncIterable<R>} responses
 * @param {(response: R) => Row[]} rowsOf
 * @returns {Promise<RecordPage>}
 */
async function collect(responses, rowsOf) {
  /** @type {RecordPage} */
  const page = { rows: [], reads: [], next: '' };
  for await (const response of responses) {
    page.rows.push(...rowsOf(response));
    page.reads.push(response.context);
    page.next = response.nextPageToken;
  }
  return page;
}
