// The figures, causes, layout and differences that the Pipelines pages compute.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diffLines } from '../../dispatcher/src/main/resources/console/pages/pipelines/diff.js';
import { assess, lagText, readersOf } from '../../dispatcher/src/main/resources/console/pages/pipelines/health.js';
import { layOut } from '../../dispatcher/src/main/resources/console/pages/pipelines/layout.js';
import { nodesOf } from '../../dispatcher/src/main/resources/console/pages/pipelines/nodes.js';

const ROLES = {
  capture: 'CAPTURE',
  documents: 'INPUT',
  events: 'INPUT',
  '2 more parts': 'SHARE',
  'dead letters': 'NOTICE',
  names: 'NOTICE',
  stopped: 'NOTICE',
};
const part = (name, fields) => ({
  part: name,
  role: ROLES[name] ?? 'TABLE',
  error: '',
  progress: '',
  warnings: [],
  skippedChanges: [],
  recordsPerSecond: 0,
  lagRecords: '0',
  ...fields,
});
const replayers = (...parts) => parts.map((each, i) => ({ nodeId: `replayer-${i}`, parts: each }));
const generation = (number, status, fields) => ({
  number,
  state: 'SERVING',
  appliedMs: '1',
  inputs: [],
  problems: [],
  status,
  ...fields,
});
const definition = (kind, name, generations, reads = []) => ({ kind, name, generations, reads });
const source = (...parts) =>
  definition('ChangeSource', 'shop', [generation(1, replayers([part('capture'), ...parts]))]);
const states = (...definitions) => assess(definitions).map(({ state }) => state);

function reader(kind, number, table, status = replayers([part('documents')])) {
  const inputs = [{ kind: 'ChangeSource', name: 'shop', generation: 1 }];
  const reads = [{ type: 'table', source: 'shop', name: table }];
  return definition(kind, `reader-${number}`, [generation(number, status, { inputs })], reads);
}

test('the lag of a view is counted once, and the lag of a sink is the sum of its tables', () => {
  const busy = (name) => part(name, { recordsPerSecond: 5, lagRecords: '20' });
  const view = replayers([busy('documents'), busy('shop.a')], [busy('documents')]);
  const sink = replayers([busy('shop.a'), busy('dead letters')], [busy('shop.a'), busy('2 more parts')]);
  const all = assess([source(), reader('View', 2, 'shop.a', view), reader('Sink', 3, '*.*', sink)]);
  assert.deepEqual(
    all.map(({ rate, lag }) => [rate, lag]),
    [
      [0, undefined],
      [10, 20],
      [15, 60],
    ],
  );
});

test('the lag of a view includes the rows that it has not read yet', () => {
  const unread = part('shop.a', { lagRecords: '3000' });
  const [{ lag }] = assess([reader('View', 2, 'shop.a', replayers([part('documents'), unread], [unread]))]);
  assert.equal(lag, 6000);
});

test('a failing table makes only its direct and indirect readers stale', () => {
  const inputs = [{ kind: 'View', name: 'reader-2', generation: 2 }];
  const all = assess([
    source(part('shop.orders', { role: 'CAPTURED_TABLE', error: 'no primary key' })),
    reader('View', 2, 'shop.orders'),
    reader('View', 3, 'shop.order'),
    reader('Sink', 4, 's*p.*ers'),
    reader('Sink', 5, 'shop.orders*s'),
    definition('Sink', 'cache', [generation(6, replayers([part('view.documents')]), { inputs })]),
  ]);
  assert.deepEqual(
    all.map(({ state }) => state),
    ['Error', 'Stale', 'Serving', 'Stale', 'Serving', 'Stale'],
  );
  assert.deepEqual(all[5].causes, all[0].problems);
});

test('a change source that the control plane finds lagging makes its readers stale', () => {
  const behind = (lagMs, problems = []) =>
    definition('ChangeSource', 'shop', [generation(1, replayers([part('capture', { lagMs })]), { problems })]);
  const lagging = [{ kind: 'LAGGING', detail: 'the latest change was captured 61 s after it was made' }];
  assert.deepEqual(states(behind('61000'), reader('View', 2, 'shop.a')), ['Serving', 'Serving']);
  assert.deepEqual(states(behind('61000', lagging), reader('View', 2, 'shop.a')), ['Lagging', 'Stale']);
  assert.deepEqual(assess([behind('0'), behind('61000'), source()]).map(lagText), ['0 ms', '1 min 1 s', undefined]);
});

test('a definition without a backlog shows since when it lacks commits', () => {
  const aged = (kind, name, age) => {
    const stored = reader(kind, 2, 'shop.a', replayers([part(name)]));
    stored.generations[0].freshness = { stalenessMs: `${age}`, asOfMs: `${100_000 - age}`, heldBy: '' };
    const [health] = assess([stored]);
    return [health.state, lagText(health), health.freshness.asOfMs];
  };
  assert.deepEqual(aged('View', 'documents', 2000), ['Serving', '0 records', 98_000]);
  assert.deepEqual(aged('View', 'documents', 61_000), ['Stale', '1 min 1 s', 39_000]);
  assert.deepEqual(aged('Sink', 'shop.a', 61_000), ['Stale', '1 min 1 s', 39_000]);
});

test('a held definition is a problem at once, also if its cause is not visible', () => {
  const held = (hold) => {
    const stored = reader('Aggregate', 2, 'shop.a');
    stored.generations[0].freshness = { stalenessMs: '2000', asOfMs: '1', heldBy: 'a reason', hold };
    return stored;
  };
  const [{ tone, state, problems }] = assess([held('COLUMN_MISSING')]);
  assert.deepEqual([tone, state, problems[0].text], ['bad', 'Held', 'a reason']);
  assert.deepEqual(
    ['BEHIND', 'PAUSED', 'REREADING', 'A_LATER_CODE'].flatMap((hold) => states(held(hold))),
    ['Serving', 'Stale', 'Held', 'Held'],
  );
});

test('a warning about results is a problem, and advice is none', () => {
  const advice = "with 'publish: latest', subscribers do not receive every change";
  const signal = (...warnings) => definition('Signal', 'a', [generation(2, replayers([part('events', { warnings })]))]);
  const [{ tone, state, warnings }] = assess([signal(advice, '1 event could not be read')]);
  assert.deepEqual([tone, state, warnings[0]], ['warn', 'Warning', '1 event could not be read']);
  assert.deepEqual(states(signal(advice)), ['Serving']);
  assert.deepEqual(states(source(part('capture', { warnings: ['the log is kept for a day'] }))), ['Serving']);
  assert.deepEqual(states(source(part('capture', { warnings: ['a gap'], skippedChanges: ['a gap'] }))), ['Warning']);
});

test('a replayer that reports no rate is not taken for a stalled one', () => {
  const status = replayers(
    [part('documents')],
    [part('documents', { lagRecords: '500', recordsPerSecond: undefined })],
  );
  const [{ state, rate, lag }] = assess([reader('View', 2, 'shop.a', status)]);
  assert.deepEqual([state, rate, lag], ['Serving', undefined, 500]);
});

test('a webhook has a rate and a lag whatever its name is, and a paused source makes its readers stale', () => {
  const hook = part('webhook receiver:8080', { role: 'SHARE', recordsPerSecond: 5, lagRecords: '20' });
  const [{ rate, lag }] = assess([reader('Sink', 2, 'shop.a', replayers([hook]))]);
  assert.deepEqual([rate, lag], [5, 20]);
  const paused = { ...source(), pause: { sinceMs: '1', author: '' } };
  assert.deepEqual(states(paused, reader('View', 2, 'shop.a')), ['Paused', 'Stale']);
});

test('a pause by Byssus is an error that says why', () => {
  const [{ tone, problems }] = assess([{ ...source(), pause: { sinceMs: '1', author: '', reason: 'it leaks' } }]);
  assert.deepEqual([tone, problems[0].text], ['bad', 'Byssus has paused the definition, because it leaks.']);
});

test('a task that has not started is an error only if readers depend on it', () => {
  const status = replayers([part('events', { state: 'STARTING', error: 'it has not started yet' })]);
  const signal = (number, state) => definition('Signal', state, [generation(number, status, { state })]);
  assert.deepEqual(states(signal(1, 'BUILDING'), signal(2, 'SERVING')), ['Building', 'Error']);
});

test('a definition that the control plane marks as stopped shows its cause, and makes its readers stale', () => {
  const stop = { nodeId: '', parts: [part('stopped', { reason: 'NOT_RUNNING', error: 'it waits for Kafka Connect' })] };
  const stopped = definition('ChangeSource', 'shop', [generation(1, [stop, ...replayers([])])]);
  const view = reader('View', 2, 'shop.a');
  assert.deepEqual(states(stopped, view), ['Stopped', 'Stale']);
  assert.equal(assess([stopped, view])[1].causes[0].text, 'it waits for Kafka Connect');
});

test('frozen, stopped, waiting and failing generations are distinguished', () => {
  const running = replayers([part('events')]);
  const rebuilt = (number, state) => {
    const status = [{ nodeId: '', parts: [part('names', { state, error: 'a reason' })] }, ...running];
    return definition('Signal', 'a', [
      generation(number, status, { state: 'BUILDING' }),
      generation(number + 1, running),
    ]);
  };
  assert.deepEqual(
    states(
      definition('Signal', 'frozen', [generation(1, [], { frozen: true })]),
      definition('Signal', 'stopped', [generation(2, [])]),
      definition('Signal', 'new', [generation(3, [], { state: 'BUILDING', appliedMs: `${Date.now()}` })]),
      rebuilt(4, 'WAITING'),
      rebuilt(6, 'FAILING'),
    ),
    ['Frozen', 'Not running', 'Building', 'Rebuilding', 'Rebuild fails'],
  );
});

test('the nodes of 200 definitions do not overlap, and every edge leads to the right', () => {
  const nodes = Array.from({ length: 200 }, (_, i) => ({
    id: `${i}`,
    kind: i % 5 ? 'View' : 'Table',
    inputs: i % 50 < 2 ? [] : [...new Set([i - (i % 50), i - (i % 50) + ((i * 7) % (i % 50))])].map(String),
  }));
  const pipelines = layOut(nodes);
  const slots = pipelines.map((pipeline) => pipeline.slots.filter((slot) => slot.node));
  assert.equal(slots.flat().length, 200);
  for (const [i, { edges, height }] of pipelines.entries()) {
    for (const a of slots[i]) {
      assert.ok(a.y - a.height / 2 > -0.001 && a.y + a.height / 2 <= height);
      const others = slots[i].filter((b) => b !== a && b.column === a.column);
      assert.ok(others.every((b) => Math.abs(a.y - b.y) > (a.height + b.height) / 2));
    }
    for (const edge of edges) assert.ok(edge.slots.every((slot, k) => slot.column === edge.slots[0].column + k));
  }
  assert.equal(pipelines.flatMap(({ edges }) => edges).length, nodes.flatMap(({ inputs }) => inputs).length);
});

test('a definition that does not read its inputs does not become stale with them', () => {
  const paused = { ...source(), pause: { sinceMs: '1' } };
  const reading = (readsInputs) => ({ ...reader('Other', 2, 'shop.a'), properties: { readsInputs } });
  assert.deepEqual(states(paused, reading(true)), ['Paused', 'Stale']);
  assert.deepEqual(states(paused, reading(false)), ['Paused', 'Serving']);
});

test('a chain of eight kinds has an edge for every input, from a captured table to a webhook', () => {
  const kinds = ['Signal', 'Session', 'Segment', 'View', 'Sink', 'View', 'Sink'];
  const chain = [source(), reader('Signal', 2, 'shop.orders')];
  for (const [i, kind] of kinds.slice(1).entries()) {
    const from = kind === 'View' ? [chain.at(-1), chain[1]] : [chain.at(-1)];
    const inputs = from.map(({ kind, name, generations }) => ({ kind, name, generation: generations[0].number }));
    chain.push(definition(kind, `step-${i}`, [generation(i + 3, replayers([part('events')]), { inputs })]));
  }
  for (const each of chain) each.writes = each === chain.at(-1) ? [{ type: 'webhook', name: 'hooks:443' }] : [];

  const [{ slots, edges }, ...others] = layOut(nodesOf(assess(chain)));
  assert.deepEqual(others, []);
  assert.deepEqual(
    slots.flatMap(({ node, column }) => (node ? `${column} ${node.kind}` : [])),
    ['ChangeSource', 'Table', ...kinds, 'Webhook'].map((kind, column) => `${column} ${kind}`),
  );
  assert.equal(edges.length, 11);
  assert.deepEqual(readersOf(chain[1], chain), [chain[2], chain[4], chain[6]]);
});

test('a difference is minimal and contains both texts', () => {
  const shown = (before, after) => diffLines(before, after).map(({ sign, text }) => sign + text);
  assert.deepEqual(shown('a\nb\nc\nd\n', 'a\nx\nc\ne\nd\n'), [' a', '-b', '+x', ' c', '+e', ' d']);
  assert.deepEqual(shown('a\na', 'a'), [' a', '-a']);
  const lines = (count, step) => Array.from({ length: count }, (_, i) => (i * step) % 11).join('\n');
  for (const count of [40, 3000]) {
    const [before, after] = [lines(count, 3), lines(count + 1, 7)];
    const without = (omitted) => diffLines(before, after).flatMap(({ sign, text }) => (sign === omitted ? [] : text));
    assert.equal(without('+').join('\n'), before);
    assert.equal(without('-').join('\n'), after);
  }
});
