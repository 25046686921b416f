// The streams that a live tail can follow, converted to one kind of entry.
import { call, stream } from '../../lib/api.js';
import { showKey, unescapeBytes } from '../../lib/bytes.js';
import { errorsIn } from '../../lib/json.js';
import { preview } from '../../lib/value.js';

/**
 * A change. It holds only the beginning of its value, so that large values do not accumulate.
 * @typedef {{timeMs: string, kind: 'Put' | 'Deleted' | 'Expired' | 'Truncated', key: string, isRecordKey?: boolean,
 *     table?: string, value: string, hasError?: boolean}} Entry
 * @typedef {(signal: AbortSignal, onDelayed: (shards: number[]) => void) => AsyncIterable<Entry[]>} Feed
 */

const PREVIEW_CHARACTERS = 240;

/**
 * The changes of a namespace that retains them.
 * @param {string} namespace
 * @param {string} prefix of the partition key, with escapes
 * @returns {Feed}
 */
export function recordFeed(namespace, prefix) {
  return async function* (signal, onDelayed) {
    const request = { namespace, partitionKeyPrefix: unescapeBytes(prefix) };
    for await (const { changes, delayed } of stream('byssus.kv.v1.TailService/TailChanges', request, signal)) {
      if (delayed) onDelayed(delayed.shards);
      yield changes.map(({ kind, key, record, timeMs }) => ({
        timeMs,
        kind: kind === 'RECORD_DELETED' ? 'Deleted' : kind === 'RECORD_EXPIRED' ? 'Expired' : 'Put',
        key: key ? showKey(key) : '',
        isRecordKey: true,
        value: preview(record?.value ?? ''),
      }));
    }
  };
}

/**
 * The changes of a view's documents.
 * @param {string} view
 * @param {string} keyPrefix
 * @returns {Feed}
 */
export function documentFeed(view, keyPrefix) {
  return async function* (signal) {
    const responses = stream(
      'byssus.views.v1.ViewService/WatchDocuments',
      { view, keyPrefix, start: 'LATEST' },
      signal,
    );
    for await (const { changes } of responses) yield changes.flatMap(entryOf);
  };
}

/**
 * The changes of a definition's table.
 * @param {string} source KIND/NAME
 * @param {string} keyPrefix
 * @returns {Feed}
 */
export function resultFeed(source, keyPrefix) {
  return async function* (signal) {
    const responses = stream(
      'byssus.changes.v1.ChangeService/Subscribe',
      { source, keyPrefix, start: 'LATEST' },
      signal,
    );
    // A rebuild or rollback repeats the whole table.
    for await (const { changes } of responses) yield changes.filter((c) => !c.snapshot && !c.replayed).flatMap(entryOf);
  };
}

/**
 * The changes of the tables that a sink copies into its mirrors.
 * @param {string} sink
 * @param {string} source
 * @param {string} keyPrefix
 * @returns {Feed}
 */
export function tableFeed(sink, source, keyPrefix) {
  return async function* (signal) {
    const { definition } = await call(
      'byssus.definitions.v1.DefinitionService/GetDefinition',
      { kind: 'Sink', name: sink },
      signal,
    );
    const tables = definition?.reads.filter((endpoint) => endpoint.type === 'table').map((endpoint) => endpoint.name);
    const responses = stream(
      'byssus.changes.v1.ChangeService/Subscribe',
      { source, tables, keyPrefix, start: 'LATEST' },
      signal,
    );
    for await (const { changes } of responses) {
      yield changes.flatMap((change) => entryOf(change).map((entry) => ({ ...entry, table: change.table })));
    }
  };
}

/**
 * @param {byssus.changes.v1.Change} change
 * @returns {Entry[]}
 */
function entryOf({ kind, key, after, commitMs }) {
  if (kind === 'SNAPSHOT_ENDED') return [];
  const value = after.length > PREVIEW_CHARACTERS ? `${after.slice(0, PREVIEW_CHARACTERS)}…` : after;
  const shown = kind === 'DELETED' ? 'Deleted' : kind === 'TRUNCATED' ? 'Truncated' : 'Put';
  return [{ timeMs: commitMs, kind: shown, key, value, hasError: errorsIn(after).length > 0 }];
}
