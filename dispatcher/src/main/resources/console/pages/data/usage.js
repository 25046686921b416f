// Shows a namespace's size and the use of its quota.
import { compact, count, plural, size } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { Badge, Meter } from '../../lib/ui.js';

/** @typedef {byssus.admin.v1.NamespaceSizes} Sizes */

/**
 * Formats a figure of the sizes. It is a lower bound if some shards have not reported, and unknown if none has.
 * @param {Sizes | undefined} sizes
 * @param {(sizes: Sizes) => string} format
 */
export function estimate(sizes, format) {
  if (!sizes?.shardsCounted) return '–';
  return sizes.shardsCounted < sizes.shardCount ? `≥ ${format(sizes)}` : format(sizes);
}

/**
 * RocksDB estimates sizes in whole blocks, so a few records may have the size 0.
 * @param {Sizes} sizes
 */
export function diskSize({ diskBytes, recordsEstimate }) {
  return Number(diskBytes) === 0 && Number(recordsEstimate) > 0 ? 'too small to estimate' : size(diskBytes);
}

/** @param {Sizes | undefined} sizes */
export function sizeSummary(sizes) {
  if (!sizes?.shardsCounted) return '';
  const partial =
    sizes.shardsCounted < sizes.shardCount
      ? ` in ${count(sizes.shardsCounted)} of ${count(sizes.shardCount)} shards`
      : '';
  return `about ${plural(sizes.recordsEstimate, 'record')} · ${diskSize(sizes)}${partial}`;
}

/** @param {{quota?: byssus.admin.v1.Quota, usage?: byssus.admin.v1.GetQuotaUsageResponse}} props */
export function ThroughputUse({ quota, usage }) {
  const limit = Number(quota?.unitsPerSecond ?? 0);
  if (!quota || (!limit && !quota.countOnly)) return html`<span class="muted">No limit</span>`;
  if (!usage) return '–';
  const taken = Number(usage.takenPerSecond);
  if (!limit) return `${compact(taken)} units/s, no limit`;
  const throttled = !quota.countOnly && Number(usage.askedPerSecond) > limit;
  return html`<${Use} label="Throughput quota" fraction=${taken / limit} text="${compact(taken)} of ${compact(limit)} units/s" />${' '}
    ${quota.countOnly && html`<${Badge}>Not enforced<//>`}
    ${throttled && html`<${Badge} tone="warn" title="Callers request ${count(usage.askedPerSecond)} units/s">Throttled<//>`}`;
}

/** @param {{usage: byssus.admin.v1.CallerLimitUsage}} props */
export function CallerUse({ usage: { limit, askedPerSecond, takenPerSecond } }) {
  const [units, taken] = [Number(limit?.unitsPerSecond), Number(takenPerSecond)];
  return html`<${Use} label="Limit of ${limit?.caller}" fraction=${taken / units} text="${compact(taken)} of ${compact(units)} units/s" />${' '}
    ${Number(askedPerSecond) > units && html`<${Badge} tone="warn" title="It requests ${count(askedPerSecond)} units/s">Throttled<//>`}`;
}

/** @param {{quota?: byssus.admin.v1.Quota, sizes?: Sizes}} props */
export function StorageUse({ quota, sizes }) {
  const limit = Number(quota?.storedBytes ?? 0);
  if (!limit) return html`<span class="muted">No limit</span>`;
  const text = `${estimate(sizes, ({ diskBytes }) => size(diskBytes))} of ${size(limit)}`;
  return html`<${Use} label="Storage quota" fraction=${Number(sizes?.diskBytes ?? 0) / limit} text=${text} />`;
}

/** @param {{label: string, fraction: number, text: string}} props */
function Use({ label, fraction, text }) {
  const tone = fraction >= 1 ? 'bad' : fraction >= 0.8 ? 'warn' : 'info';
  return html`<span class="use"><${Meter} label=${label} fraction=${fraction} tone=${tone} />${text}</span>`;
}
