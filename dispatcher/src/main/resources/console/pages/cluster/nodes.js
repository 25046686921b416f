import { call } from '../../lib/api.js';
import { ConfirmButton } from '../../lib/confirm.js';
import { count, label, size } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { may } from '../../lib/session.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Filter, Table } from '../../lib/table.js';
import { Badge, Card } from '../../lib/ui.js';
import { DiskCell, isFull } from './disks.js';
import { diskBytes, isReporting, lagText, usePlacement } from './placement.js';

/**
 * @typedef {byssus.admin.v1.NodeDescription} Node
 * @typedef {import('./placement.js').Replica} Replica
 */

/** @param {{query: URLSearchParams}} props */
export function Nodes({ query }) {
  const placement = usePlacement();
  const rebalance =
    may('MANAGE', 'cluster') &&
    html`<${ConfirmButton} label="Rebalance" title="Rebalance the servers?" onDone=${placement.reload}
      run=${() => call('byssus.admin.v1.AdminService/Rebalance', {})}>
      Replicas move until the load is even across servers. Reads and writes continue.
    <//>`;
  return html`<${Card} title="Nodes" actions=${html`<${Filter} label="Filter by name or label" />${rebalance}`} flush>
    <${Loaded} query=${placement}>
      ${(/** @type {import('./placement.js').Placement} */ data) =>
        html`<${NodeTable} placement=${data} filter=${query.get('filter') ?? ''} onChanged=${placement.reload} />`}
    <//>
  <//>`;
}

/** @param {{placement: import('./placement.js').Placement, filter: string, onChanged: () => void}} props */
function NodeTable({ placement: { nodes, shards }, filter, onChanged }) {
  /** @type {Map<string, Replica[]>} */
  const reporting = new Map(nodes.map((node) => [node.nodeId, []]));
  for (const replica of shards.flatMap((shard) => [...shard.replicas, ...shard.standby]).filter(isReporting))
    reporting.get(replica.nodeId)?.push(replica);
  /** @type {(node: Node, figure: (replicas: Replica[]) => string) => string} */
  const ofReplicas = (node, figure) => {
    const replicas = reporting.get(node.nodeId) ?? [];
    return node.role !== 'SERVER' ? '' : replicas.length > 0 ? figure(replicas) : '–';
  };
  /** @param {Node} node */
  const labels = (node) =>
    Object.entries(node.labels)
      .map(([name, value]) => `${name}=${value}`)
      .sort()
      .join(', ');
  /** @type {import('../../lib/table.js').Column<Node>[]} */
  const columns = [
    { title: 'Node', class: 'nowrap', cell: (node) => html`<b>${node.nodeId}</b>` },
    { title: 'State', cell: (node) => html`<${NodeState} node=${node} />` },
    { title: 'Role', class: 'nowrap', cell: (node) => label(node.role) },
    { title: 'Address', class: 'mono', cell: (node) => node.address },
    ...(nodes.some(labels) ? [{ title: 'Labels', cell: labels }] : []),
    { title: 'Replicas', class: 'number', cell: (node) => node.role === 'SERVER' && count(node.replicas) },
    { title: 'Highest lag (records)', class: 'number', cell: (node) => ofReplicas(node, lagText) },
    { title: 'On disk', class: 'number', cell: (node) => ofReplicas(node, (replicas) => size(diskBytes(replicas))) },
    { title: 'Disk used', class: 'nowrap', cell: (node) => html`<${DiskCell} node=${node} />` },
    {
      title: '',
      class: 'number',
      cell: (node) => node.role === 'SERVER' && may('MANAGE', 'cluster') && drain(node, onChanged),
    },
  ];
  const rows = nodes
    .filter((node) => `${node.nodeId} ${labels(node)}`.includes(filter))
    .sort((a, b) => Number(a.up) - Number(b.up));
  return html`<${Table} label="Nodes" columns=${columns} rows=${rows} parameter="page" rowKey=${(/** @type {Node} */ node) => node.nodeId}
    empty=${html`<${Empty} title="No node matches the filter" />`} />`;
}

/** @param {{node: Node}} props */
function NodeState({ node }) {
  return html`<div class="row">
    <${Badge} tone=${node.up ? 'ok' : 'bad'}>${node.up ? 'Up' : 'Down'}<//>
    ${node.leader && html`<${Badge}>Leader<//>`}
    ${node.draining && html`<${Badge} tone="info">${node.replicas ? 'Draining' : 'Drained'}<//>`}
    ${node.disk?.error ? html`<${Badge} tone="bad" title=${node.disk.error}>Disk failed<//>` : node.disk && isFull(node.disk) && html`<${Badge} tone="bad">Disk full<//>`}
    ${node.unprotected && html`<${Badge} tone="warn" title="Listens beyond loopback without enforcing TLS and permissions">Unprotected<//>`}
  </div>`;
}

/**
 * @param {Node} node
 * @param {() => void} onDone
 */
function drain({ nodeId, draining: undo }, onDone) {
  const run = () => call('byssus.admin.v1.AdminService/DrainNode', { nodeId, undo });
  if (undo) {
    return html`<${ConfirmButton} small label="Undo drain" title="Undo the drain of ${nodeId}?" run=${run} onDone=${onDone}>
      The server can receive replicas again. Replicas that have moved are not moved back.
    <//>`;
  }
  return html`<${ConfirmButton} small label="Drain" title="Drain ${nodeId}?" run=${run} onDone=${onDone}>
    All replicas move to other servers, so that this server can be removed. It receives no replicas until you undo the drain.
  <//>`;
}
