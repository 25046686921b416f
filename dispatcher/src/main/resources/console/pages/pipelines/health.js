// Derives rate, lag and problems from the reports of replayers, and traces stale data to its cause.
import { duration, plural } from '../../lib/format.js';

/**
 * @typedef {byssus.definitions.v1.Definition} Definition
 * @typedef {byssus.definitions.v1.Generation} Generation
 * @typedef {import('../../lib/ui.js').Tone} Tone
 */

/**
 * A reason why a generation's results are not current. With `table`, only the readers of that table are affected.
 * @typedef {{definition: Definition, generation: Generation, tone: 'bad' | 'warn', state: string, text: string,
 *     part?: string, table?: string}} Problem
 */

/**
 * The condition of a definition. `generation` is the one that readers see, or else the newest. `causes` are the
 * problems of its direct and indirect inputs. A figure is absent if the kind does not report it.
 * @typedef {{definition: Definition, generation: Generation, rate?: number, lag?: number, lagMs?: number,
 *     freshness?: Freshness, problems: Problem[], causes: Problem[], warnings: string[], tone: Tone, state: string}} Health
 */

/**
 * The results include all commits and events before `asOfMs`, which is `ageMs` ago. If `asOfMs` is 0, the age is a
 * lower bound.
 * @typedef {{asOfMs: number, ageMs: number, stale: boolean, heldBy: string}} Freshness
 */

/** Results that are younger are shown as current, unless they have a condition. */
export const STALE_AFTER_MS = 15_000;

/** These conditions follow from the state of a definition or of its inputs, which is shown instead of "Held". */
const EXPLAINED_HOLDS = ['CODE_UNSPECIFIED', 'BEHIND', 'PAUSED', 'FROZEN'];

/** The warnings that restate a setting or concern the report. Any other may mean wrong or incomplete results. */
const ADVICE = /^(with 'publish: latest'|'windows' are aligned|the reports of \d+ replayers)/;

/** How long replayers may take to report a new generation. */
const START_TIMEOUT_MS = 30_000;

/**
 * Returns the parts that all nodes report. The control plane's parts have no `nodeId`. The error of a part that only
 * waits becomes its progress.
 * @param {Generation} generation
 */
export function partsOf(generation) {
  return generation.status.flatMap(({ nodeId, parts }) =>
    parts.map((part) => {
      const waits = part.state === 'WAITING' || (part.state === 'STARTING' && generation.state === 'BUILDING');
      return { ...part, nodeId, ...(waits && { error: '', progress: part.error || part.progress }) };
    }),
  );
}

/**
 * Why no replayer runs a serving generation, if the control plane has marked it as stopped. See StopDetector.
 * @param {Generation} generation
 */
export function stopReason(generation) {
  return partsOf(generation).find(({ reason }) => reason === 'NOT_RUNNING')?.error;
}

/** @param {Definition} definition */
export const keyOf = ({ kind, name }) => `${kind}/${name}`;

/**
 * The definitions whose serving or building generation reads from a definition.
 * @param {Definition} definition
 * @param {Definition[]} all
 */
export function readersOf(definition, all) {
  return all.filter(({ generations }) =>
    generations
      .filter(({ state }) => state === 'SERVING' || state === 'BUILDING')
      .some(({ inputs }) => inputs.some(({ kind, name }) => kind === definition.kind && name === definition.name)),
  );
}

/**
 * Whether a definition reads a table of a change source.
 * @param {Definition} definition
 * @param {string} source
 * @param {string} table
 */
export function readsTable(definition, source, table) {
  return definition.reads.some((read) => read.type === 'table' && read.source === source && matches(read.name, table));
}

/**
 * @param {string} pattern in which `*` stands for any characters
 * @param {string} name
 */
function matches(pattern, name) {
  const [first = '', ...middle] = pattern.split('*');
  const last = middle.pop();
  if (last === undefined) return name === first;
  let at = name.startsWith(first) ? first.length : -1;
  for (const text of middle) {
    const found = at < 0 ? -1 : name.indexOf(text, at);
    at = found < 0 ? -1 : found + text.length;
  }
  return at >= 0 && name.slice(at).endsWith(last);
}

/**
 * Adds the figures of parts that share a task. A replayer of an earlier release reports no rate.
 * @param {byssus.definitions.v1.PartStatus[]} parts
 */
export function total(parts) {
  const rates = parts.flatMap(({ recordsPerSecond }) => recordsPerSecond ?? []);
  return {
    rate: rates.length < parts.length ? undefined : rates.reduce((sum, rate) => sum + rate, 0),
    lag: parts.reduce((sum, part) => sum + Number(part.lagRecords), 0),
  };
}

/**
 * @param {Generation} generation
 * @returns {{rate?: number, lag?: number, lagMs?: number}}
 */
function figures(generation) {
  const parts = partsOf(generation);
  const tables = parts.filter(({ role }) => role === 'TABLE' || role === 'SHARE');
  const main = parts.filter(({ role }) => role === 'INPUT' || role === 'CAPTURE');
  if (main.length === 0) return tables.length > 0 ? total(tables) : {};
  const { rate } = total(main);
  if (main.some(({ role }) => role === 'CAPTURE')) {
    const lags = main.flatMap(({ lagMs, error }) =>
      lagMs === undefined || (error && !Number(lagMs)) ? [] : Number(lagMs),
    );
    return { rate, lagMs: lags.length > 0 ? Math.max(...lags) : undefined };
  }
  // Every replayer reports the lag of the whole generation, but only once a view has read its tables for the first time.
  const lag = Math.max(total(tables).lag, ...main.map((part) => Number(part.lagRecords)));
  return { rate, lag };
}

/**
 * @param {Generation} generation
 * @returns {Freshness | undefined}
 */
function freshnessOf({ freshness }) {
  if (!freshness) return undefined;
  const ageMs = Number(freshness.stalenessMs);
  const stale = ageMs > STALE_AFTER_MS || freshness.hold === 'PAUSED' || freshness.hold === 'FROZEN';
  return { asOfMs: Number(freshness.asOfMs), ageMs, stale, heldBy: freshness.heldBy };
}

/**
 * The lag in records, or as a duration for a change source and for stale results.
 * @param {{lag?: number, lagMs?: number}} figures
 */
export function lagText({ lag, lagMs }) {
  if (lagMs !== undefined) return duration(lagMs);
  return lag === undefined ? undefined : plural(lag, 'record');
}

/**
 * @param {Definition} definition
 * @param {Generation} generation
 * @returns {Problem[]}
 */
function problemsOf(definition, generation) {
  /** @type {(tone: Problem['tone'], state: string, text: string) => Problem} */
  const problem = (tone, state, text) => ({ definition, generation, tone, state, text });
  if (generation.state === 'REMOVING') return [];
  if (generation.frozen) {
    const text =
      'After a log recovery, a restore or a take-over, the results are no longer updated. ' +
      "Run 'byssus admin rebuild-definitions' (in a restore drill, with --drill) to build a new generation.";
    return [problem('bad', 'Frozen', text)];
  }
  if (definition.pause?.reason) {
    return [problem('bad', 'Paused', `Byssus has paused the definition, because ${definition.pause.reason}.`)];
  }
  if (definition.pause) {
    const by = definition.pause.author && ` by ${definition.pause.author}`;
    return [problem('warn', 'Paused', `The definition was paused${by}. It continues from its positions when resumed.`)];
  }
  const stop = stopReason(generation);
  if (stop) return [problem('bad', 'Stopped', stop)];
  const parts = partsOf(generation);
  const building = generation.state === 'BUILDING';
  const starting = generation.status.length > 0 || Date.now() - Number(generation.appliedMs) < START_TIMEOUT_MS;
  if (!parts.some(({ nodeId }) => nodeId) && !(building && starting)) {
    const text =
      parts.find(({ reason }) => reason === 'NO_ELIGIBLE_REPLAYER')?.error ??
      "No replayer reports that it runs this definition. 'byssus admin nodes' lists the running replayers.";
    return [problem('bad', 'Not running', text)];
  }
  // Several replayers may report the same error.
  const problems = /** @type {Map<string, Problem>} */ (new Map());
  const { hold = 'CODE_UNSPECIFIED', heldBy = '' } = generation.freshness ?? {};
  if (!EXPLAINED_HOLDS.includes(hold))
    problems.set('hold', problem(hold === 'REREADING' ? 'warn' : 'bad', 'Held', heldBy));
  for (const part of parts) {
    const table = part.role === 'CAPTURED_TABLE' ? part.part : undefined;
    const found = part.error
      ? problem('bad', 'Error', part.error)
      : part.reason === 'TABLE_SUSPECT' && problem('warn', 'Suspect', part.warnings[0] ?? part.progress);
    const key = found ? `${table} ${found.text}` : '';
    if (found && !problems.has(key)) problems.set(key, { ...found, part: part.part, table });
  }
  // The control plane decides what lags, also for the health check. See ProblemDetector.
  const alert = generation.problems.find(({ kind }) => kind === 'ALERTING');
  if (alert) problems.set('alert', problem('warn', 'Alert', alert.detail));
  const lag = generation.problems.find(({ kind }) => kind === 'LAGGING');
  if (lag) problems.set('lag', problem('warn', 'Lagging', lag.detail));
  return [...problems.values()];
}

/**
 * The warnings that may mean that the served results are wrong or incomplete. Those of capture concern the database's
 * settings, unless it has skipped changes.
 * @param {Generation} generation
 */
function doubtsOf(generation) {
  if (generation.state !== 'SERVING') return [];
  return partsOf(generation)
    .flatMap((part) => (part.role === 'CAPTURE' ? part.skippedChanges : part.warnings))
    .filter((warning) => !ADVICE.test(warning));
}

/**
 * Assesses definitions that were read with their status.
 * @param {Definition[]} definitions
 * @returns {Health[]}
 */
export function assess(definitions) {
  const own = new Map(
    definitions.flatMap((definition) =>
      definition.generations.map((generation) => [
        generation.number,
        { definition, generation, problems: problemsOf(definition, generation) },
      ]),
    ),
  );
  const traced = /** @type {Map<number, Problem[]>} */ (new Map());
  /** @type {(definition: Definition, generation: Generation) => Problem[]} */
  function causesOf(definition, generation) {
    const causes =
      traced.get(generation.number) ??
      generation.inputs.flatMap((reference) => {
        // An input is missing if the caller may not describe it.
        const input = own.get(reference.generation);
        if (!input || definition.properties?.readsInputs === false) return [];
        const direct = input.problems
          // A hold can concern other tables or columns, and each affected reader reports its own.
          .filter(({ state }) => state !== 'Alert' && state !== 'Held')
          .filter(({ table }) => !table || readsTable(definition, reference.name, table));
        return [...causesOf(input.definition, input.generation), ...direct];
      });
    traced.set(generation.number, [...new Set(causes)]);
    return traced.get(generation.number) ?? [];
  }

  return definitions.flatMap((definition) => {
    const [newest] = definition.generations;
    if (!newest) return [];
    const generation = definition.generations.find(({ state }) => state === 'SERVING') ?? newest;
    const current = own.get(generation.number)?.problems ?? [];
    const rebuild = (newest === generation ? [] : (own.get(newest.number)?.problems ?? []))
      .filter(({ text }) => !current.some((problem) => problem.text === text))
      .map((problem) => /** @type {Problem} */ ({ ...problem, tone: 'warn', state: 'Rebuild fails' }));
    const problems = [...current, ...rebuild];
    const causes = generation.state === 'REMOVING' ? [] : causesOf(definition, generation);
    const doubts = doubtsOf(generation);
    const reported = new Set([...doubts, ...[generation, newest].flatMap(partsOf).flatMap((part) => part.warnings)]);
    const warnings = [...reported].filter((warning) => !problems.some(({ text }) => text === warning));
    const summary = summarise(problems, causes, doubts, generation, newest);
    const freshness = freshnessOf(generation);
    // A paused definition does not measure its lag.
    const measured = definition.pause
      ? {}
      : { ...figures(generation), ...(freshness?.stale && { lagMs: freshness.ageMs }) };
    return { definition, generation, ...measured, freshness, problems, causes, warnings, ...summary };
  });
}

/**
 * @param {Problem[]} problems
 * @param {Problem[]} causes
 * @param {string[]} doubts
 * @param {Generation} generation
 * @param {Generation} newest
 * @returns {{tone: Tone, state: string}}
 */
function summarise(problems, causes, doubts, generation, newest) {
  const worst = problems.find(({ tone }) => tone === 'bad') ?? problems[0];
  if (worst) return { tone: worst.tone, state: worst.state };
  if (causes.length > 0) return { tone: 'warn', state: generation.state === 'SERVING' ? 'Stale' : 'Waiting' };
  if (newest.state === 'REMOVING') return { tone: 'neutral', state: 'Removing' };
  if (freshnessOf(generation)?.stale) return { tone: 'warn', state: 'Stale' };
  if (doubts.length > 0) return { tone: 'warn', state: 'Warning' };
  if (newest.state === 'BUILDING') return { tone: 'info', state: newest === generation ? 'Building' : 'Rebuilding' };
  const reasons = partsOf(generation).map(({ reason }) => reason);
  if (reasons.includes('QUEUE_PAUSED')) return { tone: 'warn', state: 'Paused' };
  if (reasons.includes('QUEUE_BLOCKED')) return { tone: 'bad', state: 'Blocked' };
  return { tone: 'ok', state: 'Serving' };
}
