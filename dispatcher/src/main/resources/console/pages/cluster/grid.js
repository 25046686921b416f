import { count, plural } from '../../lib/format.js';
import { html, useState } from '../../lib/preact.js';
import { href, replaceParameters } from '../../lib/router.js';
import { Empty } from '../../lib/states.js';
import { Pager } from '../../lib/table.js';
import { Card } from '../../lib/ui.js';
import { CONDITIONS, isReporting } from './placement.js';

/** @typedef {import('./placement.js').Shard} Shard */

const SHARDS_PER_PAGE = 1024;
const SHARDS_PER_BAND = 128;

/**
 * A row for each server and a column for each shard. Many shards wrap into bands. If `selectable`, the arrow keys
 * change the selected shard.
 * @param {{placement: import('./placement.js').Placement, selected?: number, selectable?: boolean}} props
 */
export function ShardGrid({ placement: { nodes, shards }, selected, selectable }) {
  const [turnedTo, turnTo] = useState({ page: 0, selected: /** @type {number | undefined} */ (undefined) });
  if (!shards.some((shard) => shard.replicas.length > 0)) {
    return html`<${Card} title="Shards">
      <${Empty} title="No shard is placed yet" command="byssus status">The first placement waits until the expected servers are up.<//>
    <//>`;
  }
  const page =
    selected === undefined || selected === turnedTo.selected ? turnedTo.page : Math.floor(selected / SHARDS_PER_PAGE);
  const start = page * SHARDS_PER_PAGE;
  const shown = shards.slice(start, start + SHARDS_PER_PAGE);
  const width = Math.min(shards.length, SHARDS_PER_BAND);
  const bands = Array.from({ length: Math.ceil(shown.length / width) }, (_, i) =>
    shown.slice(i * width, (i + 1) * width),
  );
  const servers = nodes.filter((node) => node.role === 'SERVER');

  /** @param {KeyboardEvent} event */
  function onKeyDown(event) {
    const step = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -width, ArrowDown: width }[event.key];
    if (!step || event.altKey || event.metaKey) return;
    event.preventDefault();
    const shard = selected === undefined ? start : selected + step;
    if (shards[shard]) replaceParameters({ shard });
  }

  return html`<${Card} title="Shards" actions=${html`<${Legend} shards=${shards} />`} flush>
    <div class="shard-grid ${width > 32 ? 'dense' : ''}" role="group" tabindex=${selectable ? 0 : undefined}
      aria-label="Replicas by server and shard" onKeyDown=${selectable ? onKeyDown : undefined}>
      ${bands.map((band) => html`<${Band} shards=${band} width=${width} servers=${servers} selected=${selected} />`)}
    </div>
    ${
      shards.length > SHARDS_PER_PAGE &&
      html`<${Pager} previous=${page > 0 && (() => turnTo({ page: page - 1, selected }))}
        next=${start + shown.length < shards.length && (() => turnTo({ page: page + 1, selected }))}>
        Shards ${count(start)}–${count(start + shown.length - 1)} of ${count(shards.length)}
      <//>`
    }
  <//>`;
}

/** @param {{shards: Shard[], width: number, servers: byssus.admin.v1.NodeDescription[], selected?: number}} props */
function Band({ shards, width, servers, selected }) {
  /** @type {Map<string, unknown[]>} */
  const cells = new Map(servers.map((server) => [server.nodeId, []]));
  shards.forEach(({ shard, replicas }, column) => {
    for (const replica of replicas) {
      const lag =
        isReporting(replica) && Number(replica.lagRecords) ? `, ${plural(replica.lagRecords, 'record')} behind` : '';
      const title = `Shard ${shard} on ${replica.nodeId}: ${CONDITIONS[replica.condition].text}${lag}${replica.leaving ? ', leaving' : ''}`;
      const classes = `cell ${replica.condition}${replica.leaving ? ' leaving' : ''}${shard === selected ? ' selected' : ''}`;
      cells.get(replica.nodeId)?.push(
        html`<a key=${shard} class=${classes} style=${{ gridColumn: `${column + 1}` }} title=${title} tabindex="-1"
          href=${href(['cluster', 'shards'], { shard })} />`,
      );
    }
  });
  const columns = { gridTemplateColumns: `repeat(${width}, minmax(0, 1fr))` };
  const labelled = shards.filter((_, column) => width <= 32 || column % 8 === 0);

  return html`<span />
    <div class="shard-numbers" style=${columns} aria-hidden="true">
      ${labelled.map(({ shard }) => html`<span style=${{ gridColumn: `${(shard % width) + 1}` }}>${shard}</span>`)}
    </div>
    ${servers.map(
      ({ nodeId, up }) => html`<span class=${up ? 'server' : 'server text-bad'} title=${nodeId}>${nodeId}</span>
        <div class="shard-row" style=${columns}>${cells.get(nodeId)}</div>`,
    )}`;
}

/** @param {{shards: Shard[]}} props */
function Legend({ shards }) {
  const replicas = shards.flatMap((shard) => shard.replicas);
  /** @type {(classes: string, text: string, number: number) => unknown} */
  const entry = (classes, text, number) =>
    html`<span class="grid-legend"><span class="cell ${classes}" />${text} ${number > 0 && html`<b>${count(number)}</b>`}</span>`;
  return [
    ...Object.entries(CONDITIONS).map(([condition, { text }]) =>
      entry(condition, text, replicas.filter((replica) => replica.condition === condition).length),
    ),
    entry('caught-up leaving', 'Leaving', replicas.filter((replica) => replica.leaving).length),
  ];
}
