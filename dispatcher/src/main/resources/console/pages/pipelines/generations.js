// The YAML and Generations tabs of a definition, and the rollback.
import { call } from '../../lib/api.js';
import { ConfirmButton } from '../../lib/confirm.js';
import { label, plural } from '../../lib/format.js';
import { html, useMemo } from '../../lib/preact.js';
import { href, hrefWith, replaceParameters } from '../../lib/router.js';
import { may } from '../../lib/session.js';
import { Empty } from '../../lib/states.js';
import { Table } from '../../lib/table.js';
import { Badge, Card, CopyButton, Time } from '../../lib/ui.js';
import { diffLines } from './diff.js';
import { keyOf, stopReason } from './health.js';

/**
 * @typedef {byssus.definitions.v1.Generation} Generation
 * @typedef {import('./definition.js').TabProps} TabProps
 */

const TONES = /** @type {Record<string, string>} */ ({ SERVING: 'ok', BUILDING: 'info' });

/** @param {TabProps} props */
export function Yaml({ health: { definition }, query }) {
  const generation = choose(definition.generations, query.get('generation')) ?? definition.generations[0];
  if (!generation) return null;
  const actions = html`<${Choice} text="Generation" parameter="generation" all=${definition.generations} chosen=${generation} />
    <${CopyButton} text=${() => generation.yaml} />`;
  return html`<${Card} title="Definition" note=${html`applied <${Time} ms=${generation.appliedMs} />`} actions=${actions} flush>
    <pre class="listing yaml" tabindex="0">${generation.yaml}</pre>
  <//>`;
}

/** @param {TabProps} props */
export function Generations({ health, query, reload }) {
  const { kind, name, generations } = health.definition;
  /** @type {import('../../lib/table.js').Column<Generation>[]} */
  const columns = [
    {
      title: 'Generation',
      cell: ({ number }) =>
        html`<a href=${href(['pipelines', kind, name], { tab: 'yaml', generation: number })}>${number}</a>`,
    },
    {
      title: 'State',
      cell: (generation) => {
        const { state, frozen } = generation;
        if (stopReason(generation)) return html`<${Badge} tone="bad">Stopped<//>`;
        return html`<${Badge} tone=${frozen ? 'bad' : TONES[state]}>${label(state)}${frozen && ', frozen'}<//>`;
      },
    },
    { title: 'Applied', class: 'nowrap', cell: ({ appliedMs }) => html`<${Time} ms=${appliedMs} />` },
    { title: 'Author', cell: ({ author }) => author || '–' },
    { title: 'Expires', class: 'nowrap', cell: ({ keptUntilMs }) => html`<${Time} ms=${keptUntilMs} />` },
    {
      title: 'Reads from',
      cell: ({ inputs }) =>
        inputs.map((input) => `${input.kind} ${input.name}, generation ${input.generation}`).join('; ') || '–',
    },
    { title: 'Atomicity', cell: ({ guarantee }) => (guarantee ? describeGuarantee(guarantee) : '–') },
    {
      title: '',
      class: 'number',
      cell: (generation) =>
        generation.state === 'KEPT' &&
        html`<${RollBack} health=${health} target=${generation} onDone=${reload} small />`,
    },
  ];
  const to = choose(generations, query.get('to')) ?? generations[0];
  const from = choose(generations, query.get('from')) ?? generations.find((generation) => generation !== to);
  const expired = ['from', 'to'].find((side) => query.has(side) && !choose(generations, query.get(side)));

  return html`<${Card} title="Generations" note="A generation is one build of the definition's results" flush>
      <${Table} label="Generations" columns=${columns} rows=${generations}
        rowKey=${(/** @type {Generation} */ { number }) => number} />
    <//>
    ${
      expired
        ? html`<${Card}><${Empty} title="Generation ${query.get(expired)} is no longer kept">
            <a href=${hrefWith({ from: '', to: '' })}>Compare the newest generations</a>
          <//><//>`
        : from && to
          ? html`<${Differences} all=${generations} from=${from} to=${to} />`
          : html`<${Card}><${Empty} title="No other generation to compare" command="byssus apply -f FILE">
              Applying a changed definition builds a new generation, and keeps this one for a rollback.
            <//><//>`
    }`;
}

/** @param {byssus.definitions.v1.Guarantee} guarantee */
function describeGuarantee({ atomicity, weakenedBy, reason }) {
  const link = atomicity === 'transaction' ? 'except that' : 'because';
  return weakenedBy ? `${atomicity}, ${link} ${weakenedBy} ${reason}` : atomicity;
}

/** @param {{all: Generation[], from: Generation, to: Generation}} props */
function Differences({ all, from, to }) {
  const lines = useMemo(() => diffLines(from.yaml, to.yaml), [from.yaml, to.yaml]);
  const [added = 0, removed = 0] = ['+', '-'].map((sign) => lines.filter((line) => line.sign === sign).length);
  const actions = html`<${Choice} text="From" parameter="from" all=${all} chosen=${from} />
    <${Choice} text="To" parameter="to" all=${all} chosen=${to} />`;
  const note = added + removed > 0 ? `${plural(added, 'line')} added, ${removed} removed` : 'The YAML texts are equal';
  return html`<${Card} title="Differences" note=${note} actions=${actions} flush>
    <pre class="listing diff" tabindex="0">${lines.map(
      ({ sign, text }) => html`<${{ '+': 'ins', '-': 'del', ' ': 'span' }[sign]}>${sign} ${text}<//>`,
    )}</pre>
  <//>`;
}

/**
 * @param {Generation[]} all
 * @param {string | null} number
 */
const choose = (all, number) => all.find((generation) => `${generation.number}` === number);

/** @param {{text: string, parameter: string, all: Generation[], chosen: Generation}} props */
function Choice({ text, parameter, all, chosen }) {
  /** @param {{currentTarget: HTMLSelectElement}} event */
  const onChange = (event) => replaceParameters({ [parameter]: event.currentTarget.value });
  return html`<label class="row muted">${text}
    <select name=${parameter} value=${chosen.number} onChange=${onChange}>
      ${all.map(({ number, state }) => html`<option value=${number}>${number} (${state.toLowerCase()})</option>`)}
    </select>
  </label>`;
}

/** @param {{health: import('./health.js').Health, target: Generation, onDone: () => void, small?: boolean}} props */
export function RollBack({ health: { definition, generation }, target, onDone, small }) {
  const { kind, name, generations } = definition;
  if (!may('MANAGE', keyOf(definition))) return null;
  const building = generations.find(({ state }) => state === 'BUILDING');
  // The request names the generation, so that it cannot undo a rollback that another operator has just made.
  const run = () =>
    call('byssus.definitions.v1.DefinitionService/RollbackDefinition', { kind, name, generation: target.number });
  return html`<${ConfirmButton} label="Roll back" title="Roll ${kind} ${name} back to generation ${target.number}?"
    run=${run} onDone=${onDone} small=${small}>
    Reads switch from generation ${generation.number} to generation ${target.number} immediately.
    ${building && ` Generation ${building.number}, which is being built, is discarded.`}
    ${' Definitions that read from this one are rolled back or rebuilt.'}
  <//>`;
}
