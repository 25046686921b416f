import { duration, size } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { Meter, Stat } from '../../lib/ui.js';

/**
 * @typedef {byssus.admin.v1.DiskUsage} Disk
 * @typedef {byssus.admin.v1.NodeDescription} Node
 */

/** @param {Disk} disk */
const percentUsed = (disk) => Math.round(100 - (100 * Number(disk.freeBytes)) / Number(disk.totalBytes));

/** @param {Node} node */
const measured = ({ disk }) => (disk && Number(disk.totalBytes) > 0 ? disk : undefined);

/**
 * Whether a disk has no space left, or a server has reached its min-free-disk.
 * @param {Disk} disk
 */
export function isFull(disk) {
  return disk.writableBytes === '0' || percentUsed(disk) === 100;
}

/** @param {Disk} disk */
const tone = (disk) => (isFull(disk) ? 'bad' : percentUsed(disk) >= 80 ? 'warn' : undefined);

/** @param {Disk} disk */
const fullIn = (disk) => Number(disk.fullInSeconds) > 0 && `full in ${duration(Number(disk.fullInSeconds) * 1000)}`;

/** @param {{node: Node}} props */
export function DiskCell({ node }) {
  const disk = measured(node);
  if (!disk) return html`<span class="muted">–</span>`;
  return html`<div title=${disk.path}>
    <${Meter} fraction=${percentUsed(disk) / 100} label="Disk used" tone=${tone(disk)} /> ${percentUsed(disk)}%
    <div class="muted">${size(disk.freeBytes)} free</div>
    ${fullIn(disk) && html`<div class="muted">${fullIn(disk)}</div>`}
  </div>`;
}

/** @param {{nodes: Node[]}} props */
export function FullestDisk({ nodes }) {
  const [fullest] = nodes
    .flatMap((node) => {
      const disk = measured(node);
      return disk ? [{ id: node.nodeId, disk }] : [];
    })
    .sort((a, b) => percentUsed(b.disk) - percentUsed(a.disk));
  if (!fullest) return html`<${Stat} label="Fullest disk" value="–" />`;
  const { id, disk } = fullest;
  return html`<${Stat} label="Fullest disk" value="${percentUsed(disk)}%" tone=${tone(disk)}
    note="${id}, ${fullIn(disk) || `${size(disk.freeBytes)} free`}" />`;
}
