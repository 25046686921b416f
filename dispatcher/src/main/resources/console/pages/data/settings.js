import { call } from '../../lib/api.js';
import { count, dateTime, duration, label, size } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { Card, Command, Facts, Notice } from '../../lib/ui.js';
import { CallerUse, estimate, StorageUse, ThroughputUse } from './usage.js';

/** @param {import('./index.js').NamespaceView} props */
export function Settings({ name, namespace: { spec, quota, namespaceId, createdMs, servedAs }, sizes }) {
  const usage = useQuery(
    (signal) => call('byssus.admin.v1.AdminService/GetQuotaUsage', { namespace: name }, signal),
    [name],
    2000,
  );
  if (!spec) return null;
  /** @type {(ms: string | undefined, otherwise: string) => string} */
  const optional = (ms, otherwise) => (ms && Number(ms) ? duration(ms) : otherwise);
  const reads = spec.readDefaults;
  const level = !reads ? 'SESSION' : reads.consistency === 'CONSISTENCY_UNSPECIFIED' ? 'EVENTUAL' : reads.consistency;
  const versioned = spec.conflictRule === 'VERSION';

  return html`<div class="columns">
    <${Card} title="Settings">
      <${Facts} facts=${[
        ['Id', namespaceId],
        ['Stored as', servedAs && spec.name],
        ['Created', dateTime(createdMs)],
        ['Conflict rule', versioned ? 'Version' : 'Log order'],
        ['Versions kept', count(spec.maxVersions || 1)],
        ['Default TTL', optional(spec.defaultTtlMs, 'None')],
        ['Tombstone retention', versioned && optional(spec.tombstoneRetentionMs, '7 d')],
        ['Change retention', optional(spec.changeRetentionMs, 'None')],
        ['Default read level', label(level)],
        ['Staleness of bounded reads', optional(reads?.maxStalenessMs, '')],
        ['Maximum age of eventual reads', optional(reads?.eventualMaxAgeMs, '')],
        ['Dispatcher cache', optional(reads?.cacheMs, 'Off')],
      ]} />
    <//>
    <${Card} title="Size and quota">
      <div class="stack">
        <${Facts} facts=${[
          ['Records (estimate)', estimate(sizes, (known) => count(known.recordsEstimate))],
          ['Size of one copy', estimate(sizes, (known) => size(known.diskBytes))],
          ['Throughput quota', html`<${ThroughputUse} quota=${quota} usage=${usage.error ? undefined : usage.data} />`],
          ...(usage.data?.callerLimits ?? []).map((each) => [
            `Limit of ${each.limit?.caller}`,
            html`<${CallerUse} usage=${each} />`,
          ]),
          ['Storage quota', html`<${StorageUse} quota=${quota} sizes=${sizes} />`],
        ]} />
        ${usage.error && html`<${Notice} tone="warn">${usage.error.message}<//>`}
        <p class="muted">One unit is 4 KiB read or 1 KiB written.${!quota && ' To measure usage without throttling, run:'}</p>
        ${!quota && html`<${Command} text="byssus namespaces quota ${name} --units 5000 --count-only" />`}
      </div>
    <//>
  </div>`;
}
