// Places nodes in columns, so that data flows from left to right. Positions depend only on the nodes and edges, and
// therefore do not change when figures do.

/**
 * A position. `y` is the centre in pixels. A slot without a node reserves room for edges that cross its column.
 * @typedef {{node?: Node, column: number, y: number, height: number, inputs: Slot[]}} Slot
 * @typedef {{from: Node, to: Node, slots: Slot[]}} Edge
 * @typedef {{id: string, columns: number, height: number, slots: Slot[], edges: Edge[]}} Pipeline
 * @typedef {import('./nodes.js').Node} Node
 */

const DEFINITION_HEIGHT = 66;
const ENDPOINT_HEIGHT = 44;
const COMPACT_HEIGHT = 23;
const GAP = 6;
/** How far a column may extend above the first source. This keeps the source of a tall pipeline on the first screen. */
const MAX_RISE = 340;

/** @param {Node} node */
export const isEndpoint = ({ kind }) => kind === 'Table' || kind === 'Topic' || kind === 'Webhook';

/**
 * Whether a node takes one line.
 * @param {Node} node
 */
export const isCompact = ({ kind, state }) => kind === 'Table' && !state;

/**
 * Lays out each group of connected nodes as one pipeline. The widest pipelines are first.
 * @param {Node[]} nodes
 * @returns {Pipeline[]}
 */
export function layOut(nodes) {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const inputs = new Map(nodes.map((node) => [node, node.inputs.flatMap((id) => byId.get(id) ?? [])]));
  const neighbours = new Map(nodes.map((node) => [node, [...(inputs.get(node) ?? [])]]));
  for (const [node, all] of inputs) for (const input of all) neighbours.get(input)?.push(node);

  const left = new Set(nodes);
  const pipelines = [];
  for (const first of left) {
    const group = new Set([first]);
    for (const node of group) {
      left.delete(node);
      for (const next of neighbours.get(node) ?? []) group.add(next);
    }
    const members = nodes.filter((node) => group.has(node));
    pipelines.push(pipeline(first.id, members, inputs));
  }
  return pipelines.sort((a, b) => b.columns - a.columns);
}

/**
 * @param {string} id
 * @param {Node[]} nodes
 * @param {Map<Node, Node[]>} inputsOf has no cycle, because the control plane rejects cycles
 * @returns {Pipeline}
 */
function pipeline(id, nodes, inputsOf) {
  const placed = /** @type {Map<string, Slot>} */ (new Map());
  const edges = /** @type {Edge[]} */ ([]);
  /** @type {(node: Node) => Slot} */
  function place(node) {
    const existing = placed.get(node.id);
    if (existing) return existing;
    const inputs = inputsOf.get(node) ?? [];
    const column = Math.max(0, ...inputs.map((input) => place(input).column + 1));
    const height = isCompact(node) ? COMPACT_HEIGHT : isEndpoint(node) ? ENDPOINT_HEIGHT : DEFINITION_HEIGHT;
    /** @type {Slot} */
    const slot = { node, column, y: 0, height, inputs: [] };
    for (const input of inputs) {
      let last = place(input);
      const slots = [last];
      while (last.column + 1 < column) {
        const key = `${last.column + 1} ${input.id}`;
        last = placed.get(key) ?? { column: last.column + 1, y: 0, height: 0, inputs: [last] };
        placed.set(key, last);
        slots.push(last);
      }
      slot.inputs.push(last);
      edges.push({ from: input, to: node, slots: [...slots, slot] });
    }
    placed.set(node.id, slot);
    return slot;
  }
  nodes.forEach(place);

  const all = [...placed.values()];
  const columns = Array.from({ length: 1 + Math.max(...all.map((slot) => slot.column)) }, (_, column) =>
    all.filter((slot) => slot.column === column),
  );
  columns.forEach(stack);
  // Slots with the same inputs, such as the tables of a source, follow the order of their readers. Fewer edges cross.
  const readers = new Map(all.map((slot) => [slot, /** @type {Slot[]} */ ([])]));
  for (const slot of all) for (const input of slot.inputs) readers.get(input)?.push(slot);
  const ranks = new Map(all.map((slot) => [slot, meanY(readers.get(slot) ?? [])]));
  for (const column of columns) stack(column.sort((a, b) => (ranks.get(a) ?? 0) - (ranks.get(b) ?? 0)));
  const top = Math.min(...all.map((slot) => slot.y - slot.height / 2));
  for (const slot of all) slot.y -= top;
  const height = Math.max(...all.map((slot) => slot.y + slot.height / 2));
  return { id, columns: columns.length, height, slots: columns.flat(), edges };
}

/** @param {Slot[]} slots */
const meanY = (slots) => slots.reduce((sum, slot) => sum + slot.y / slots.length, 0);

/**
 * Sorts a column, and puts each slot as close to its inputs as possible. Slots that would overlap form a block, which
 * is centred on their inputs.
 * @param {Slot[]} column
 */
function stack(column) {
  for (const slot of column) slot.y = meanY(slot.inputs);
  column.sort((a, b) => Math.round(a.y) - Math.round(b.y));
  /** @type {{slots: Slot[], top: number, height: number}[]} */
  const blocks = [];
  for (const slot of column) {
    const block = { slots: [slot], top: slot.y - slot.height / 2, height: slot.height + GAP };
    for (let above = blocks.at(-1); above && above.top + above.height > block.top; above = blocks.at(-1)) {
      blocks.pop();
      const share = block.slots.length / (block.slots.length + above.slots.length);
      block.top = Math.max(-MAX_RISE, above.top * (1 - share) + (block.top - above.height) * share);
      block.height += above.height;
      block.slots = [...above.slots, ...block.slots];
    }
    blocks.push(block);
  }
  for (let { slots, top } of blocks) {
    for (const slot of slots) {
      slot.y = top + slot.height / 2;
      top += slot.height + GAP;
    }
  }
}
