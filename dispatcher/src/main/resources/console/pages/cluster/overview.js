import { call } from '../../lib/api.js';
import { ago, count, duration, plural, rate, size } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { Loaded } from '../../lib/states.js';
import { TrafficCharts } from '../../lib/traffic.js';
import { Stat } from '../../lib/ui.js';
import { Busiest } from '../data/traffic.js';
import { PipelineSummary } from '../pipelines/overview.js';
import { FullestDisk } from './disks.js';
import { ShardGrid } from './grid.js';
import { Health, useHealth } from './health.js';
import { diskBytes, usePlacement } from './placement.js';
import { Moves } from './shards.js';

const UNKNOWN = '–';

export function Overview() {
  const health = useHealth();
  const placement = usePlacement();
  const traffic = useQuery((signal) => call('byssus.admin.v1.AdminService/GetTraffic', {}, signal), [], 5000);
  /** @type {<T>(query: import('../../lib/query.js').Query<T>) => T | undefined} */
  const current = (query) => (query.error ? undefined : query.data);

  return html`<${Health} query=${health} />
    <${PipelineSummary} />
    <${Figures} placement=${current(placement)} sample=${current(traffic)?.samples.at(-1)} backups=${current(health)?.backups} />
    <${Loaded} query=${traffic}>${(/** @type {byssus.admin.v1.GetTrafficResponse} */ data) => html`<${TrafficCharts} traffic=${data} timed="reads timed on servers, writes on dispatchers" />`}<//>
    <${Loaded} query=${placement}>
      ${(/** @type {import('./placement.js').Placement} */ data) => html`<${ShardGrid} placement=${data} /><${Moves} shards=${data.shards} />`}
    <//>
    <${Busiest} />`;
}

/**
 * @param {{placement?: import('./placement.js').Placement, sample?: byssus.admin.v1.TrafficSample,
 *     backups?: byssus.admin.v1.GetBackupStatusResponse}} props
 */
function Figures({ placement, sample, backups }) {
  const nodes = placement?.nodes ?? [];
  const down = nodes.filter((node) => !node.up).length;
  const replicas = placement?.shards.flatMap((shard) => shard.replicas) ?? [];
  const late = replicas.filter((replica) => replica.condition !== 'caught-up').length;
  /** @type {(missing: number, total: number) => string} */
  const share = (missing, total) => (placement ? `${count(total - missing)} of ${count(total)}` : UNKNOWN);
  /** @type {(label: string, traffic?: byssus.admin.v1.Traffic) => unknown} */
  const throughput = (label, traffic) =>
    html`<${Stat} label=${label} value=${traffic ? rate(traffic.perSecond) : UNKNOWN}
      note=${traffic?.p99Ms !== undefined && `p99 ${duration(traffic.p99Ms)}`} />`;
  const last = backups?.lastBackup;

  return html`<div class="stats">
    <${Stat} label="Nodes up" value=${share(down, nodes.length)} tone=${down ? 'bad' : undefined}
      note=${placement && plural(nodes.filter((node) => node.role === 'SERVER').length, 'server')} />
    <${Stat} label="Replicas caught up" value=${share(late, replicas.length)} tone=${late ? 'warn' : undefined}
      note=${placement && plural(placement.shards.length, 'shard')} />
    ${throughput('Reads', sample?.reads)} ${throughput('Writes', sample?.writes)}
    <${Stat} label="Data on disk" value=${placement ? size(diskBytes(replicas)) : UNKNOWN} note=${down ? 'flushed, on running servers' : 'flushed, in all replicas'} />
    <${FullestDisk} nodes=${nodes} />
    <${Stat} label="Last backup" value=${last ? ago(last.startedMs) : backups ? 'None' : UNKNOWN}
      note=${last ? size(last.bytes) : backups && !backups.storeUrl && 'no object store'} />
  </div>`;
}
