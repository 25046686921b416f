// Builds the nodes of the graph: definitions, the tables and topics between them, and the receivers of webhooks.
import { plural } from '../../lib/format.js';
import { href } from '../../lib/href.js';
import { keyOf, partsOf, readsTable, total } from './health.js';

/**
 * A node. `inputs` holds the ids of the nodes that it reads, and `detail` is its server or target.
 * @typedef {{id: string, kind: string, name: string, href: string, inputs: string[], detail?: string, title?: string,
 *     tone: import('../../lib/ui.js').Tone, state?: string, rate?: number, lag?: number, lagMs?: number,
 *     warnings?: number}} Node
 * @typedef {import('./health.js').Health} Health
 */

/** A source with more tables has one node for all tables without a problem. */
const MAX_TABLES = 20;
const TABLE_FIGURES = 'Rate and lag are the highest among the definitions that read from it.';

/**
 * The key of the definition that the `source` of an endpoint names.
 * @param {string} source
 */
const sourceKey = (source) => `ChangeSource/${source}`;

/**
 * @param {Health[]} all
 * @returns {Node[]}
 */
export function nodesOf(all) {
  const endpoints = /** @type {Map<string, Node>} */ (new Map());
  /** @type {(id: string, kind: string, name: string, inputs: string[]) => Node} */
  function endpoint(id, kind, name, inputs) {
    const node = endpoints.get(id) ?? {
      id,
      kind,
      name,
      inputs,
      tone: 'neutral',
      href: href(['pipelines'], { node: id }),
    };
    endpoints.set(id, node);
    return node;
  }
  /** @type {(source: string, name: string) => Node} */
  const table = (source, name) => endpoint(`table/${source}/${name}`, 'Table', name, [sourceKey(source)]);

  for (const { definition, problems } of all) {
    for (const { table: name, tone, state, text } of problems) {
      if (name) Object.assign(table(definition.name, name), { tone, state, title: text });
    }
  }
  const failingTables = [...endpoints.values()];

  const definitions = all.map(({ definition, generation, rate, lag, lagMs, tone, state, warnings }) => {
    const { kind, name, reads, writes } = definition;
    const parts = partsOf(generation).filter(({ role }) => role === 'TABLE');
    const inputs = (definition.generations[0]?.inputs ?? []).flatMap((input) => {
      const key = `${input.kind}/${input.name}`;
      if (key !== sourceKey(input.name)) return key;
      // A pattern is resolved by the tables for which the definition reports a part.
      const names = [
        ...reads.filter((read) => read.type === 'table').map((read) => read.name),
        ...parts.map(({ part }) => part),
        ...failingTables.filter((node) => node.inputs[0] === key).map((node) => node.name),
      ];
      const tables = [...new Set(names)].filter(
        (each) => !each.includes('*') && readsTable(definition, input.name, each),
      );
      if (tables.length === 0) return key;
      return tables.map((each) => {
        const node = table(input.name, each);
        const reading = parts.filter(({ part }) => part === each);
        if (reading.length > 0) raise(node, total(reading));
        return node.id;
      });
    });
    const topics = reads.filter(({ type }) => type === 'topic');
    for (const topic of topics) {
      const node = endpoint(`topic/${topic.name}`, 'Topic', topic.name, []);
      // The figures of a definition with several inputs cannot be attributed to one of them.
      if (topics.length + generation.inputs.length === 1) raise(node, { rate, lag });
      inputs.push(node.id);
    }
    for (const hook of writes.filter(({ type }) => type === 'webhook')) {
      // Each sink has its own node, so that a shared receiver does not join unrelated pipelines.
      endpoint(`webhook/${name}/${hook.name}`, 'Webhook', hook.name, [keyOf(definition)]);
    }
    const server = [...reads, ...writes].find(({ type }) => !['table', 'topic', 'repository'].includes(type));
    const node = { id: keyOf(definition), kind, name, href: href(['pipelines', kind, name]), inputs, rate, lag };
    return { ...node, lagMs, detail: server?.type, tone, state, warnings: warnings.length };
  });
  return [...definitions, ...endpoints.values()];
}

/**
 * @param {Node} node
 * @param {{rate?: number, lag?: number}} reader
 */
function raise(node, { rate, lag }) {
  if (rate !== undefined) node.rate = Math.max(node.rate ?? 0, rate);
  if (lag !== undefined) node.lag = Math.max(node.lag ?? 0, lag);
  node.title ??= TABLE_FIGURES;
}

/**
 * Returns the selected nodes, with all nodes upstream and downstream of them.
 * @param {Node[]} nodes
 * @param {(node: Node) => boolean} selected
 */
export function lineage(nodes, selected) {
  const inputs = new Map(nodes.map((node) => [node.id, node.inputs]));
  const readers = new Map(nodes.map((node) => [node.id, /** @type {string[]} */ ([])]));
  for (const node of nodes) for (const input of node.inputs) readers.get(input)?.push(node.id);
  const [upstream, downstream] = [inputs, readers].map((edges) => {
    const reached = new Set(nodes.filter(selected).map((node) => node.id));
    for (const id of reached) for (const next of edges.get(id) ?? []) reached.add(next);
    return reached;
  });
  return nodes.filter(({ id }) => upstream?.has(id) || downstream?.has(id));
}

/**
 * Merges the tables of each source that has too many to draw.
 * @param {Node[]} nodes
 * @returns {Node[]}
 */
export function mergeTables(nodes) {
  const healthy = nodes.filter((node) => node.kind === 'Table' && !node.state);
  const merged = /** @type {Map<string, Node>} */ (new Map());
  for (const source of new Set(healthy.flatMap((node) => node.inputs))) {
    const tables = healthy.filter((node) => node.inputs[0] === source);
    if (tables.length <= MAX_TABLES) continue;
    /** @type {(figure: 'rate' | 'lag') => number | undefined} */
    const sum = (figure) =>
      tables.some((node) => figure in node) ? tables.reduce((all, node) => all + (node[figure] ?? 0), 0) : undefined;
    const name = plural(tables.length, 'table');
    const to = href(['pipelines'], { node: source, tables: 'all' });
    /** @type {Node} */
    const node = { id: `tables/${source}`, kind: 'Table', name, href: to, inputs: [source], tone: 'neutral' };
    Object.assign(node, {
      rate: sum('rate'),
      lag: sum('lag'),
      title: 'Rate and lag are the sums of all tables. Click to expand.',
    });
    for (const { id } of tables) merged.set(id, node);
  }
  return [...new Set(nodes.map((node) => merged.get(node.id) ?? node))].map((node) => ({
    ...node,
    inputs: [...new Set(node.inputs.map((id) => merged.get(id)?.id ?? id))],
  }));
}
