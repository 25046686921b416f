// Edits definitions: checks the text and tries it while the user types, and applies it.
import { ApiError, call } from '../../lib/api.js';
import { ConfirmButton } from '../../lib/confirm.js';
import { plural } from '../../lib/format.js';
import { html, useEffect, useRef, useState } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href, navigate } from '../../lib/router.js';
import { Loaded } from '../../lib/states.js';
import { Card, Notice, Page } from '../../lib/ui.js';
import { Preview } from './preview.js';

/**
 * @typedef {byssus.definitions.v1.TextProblem} TextProblem
 * @typedef {{problems: TextProblem[], applied: byssus.definitions.v1.AppliedDefinition[]}} Check
 */

const PAUSE_MS = 400;
const TEMPLATE = `apiVersion: byssus/v1
kind: View
metadata: {name: orders}
spec:
  from: shop
  table: shop.orders
`;
const EFFECTS = { CREATED: 'is created', CHANGED: 'is rebuilt', UNCHANGED: 'is unchanged' };

/** @param {{kind: string, name: string}} props both are empty for a new definition */
export function EditorPage({ kind, name }) {
  const stored = useQuery(async (signal) => (name ? storedYaml(kind, name, signal) : TEMPLATE), [kind, name]);
  return html`<${Page} title=${name ? `Edit ${name}` : 'New definition'} crumbs=${[['Pipelines', href(['pipelines'])]]}>
    <${Loaded} query=${stored}>${(/** @type {string} */ yaml) => html`<${Editor} kind=${kind} name=${name} original=${yaml} />`}<//>
  <//>`;
}

/** @type {(kind: string, name: string, signal?: AbortSignal) => Promise<string>} */
async function storedYaml(kind, name, signal) {
  const { definition } = await call('byssus.definitions.v1.DefinitionService/GetDefinition', { kind, name }, signal);
  const current = definition?.generations.find(({ state }) => state === 'BUILDING' || state === 'SERVING');
  return current?.yaml ?? '';
}

/** @param {{kind: string, name: string, original: string}} props */
function Editor({ kind, name, original }) {
  const [text, setText] = useState(original);
  const [settled, setSettled] = useState(original);
  const area = useRef(/** @type {HTMLTextAreaElement | null} */ (null));
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), PAUSE_MS);
    const warn = (/** @type {Event} */ event) => text !== original && event.preventDefault();
    addEventListener('beforeunload', warn);
    return () => {
      clearTimeout(timer);
      removeEventListener('beforeunload', warn);
    };
  }, [text]);
  const checked = useQuery((signal) => check(settled, signal), [settled]);
  const current = text === settled ? checked.data : undefined;
  const lines = text.split('\n');
  const marked = new Set(current?.problems.map(({ line }) => line));

  /** @param {TextProblem} problem */
  function select({ line, column }) {
    const at = lines.slice(0, line - 1).reduce((sum, before) => sum + before.length + 1, column - 1);
    area.current?.focus();
    area.current?.setSelectionRange(at, at);
  }
  async function apply() {
    if (name && (await storedYaml(kind, name)) !== original) {
      throw new ApiError('aborted', `${kind} ${name} was changed meanwhile. Copy your text, and reload the page.`);
    }
    const { applied } = await call('byssus.definitions.v1.DefinitionService/ApplyDefinitions', { yaml: text });
    const last = applied.at(-1)?.definition;
    navigate(href(last ? ['pipelines', last.kind, last.name] : ['pipelines']));
  }

  const actions =
    current?.applied.length &&
    html`<${ConfirmButton} label="Apply" title="Apply ${plural(current.applied.length, 'definition')}?" run=${apply}>
      ${current.applied.map((each) => html`<p>${effect(each)}.</p>`)}
      ${current.problems.length > 0 && html`<p>It does not fit its tables yet, and waits for their migration.</p>`}
    <//>`;
  return html`<div class="editor">
    <div class="stack">
      <${Card} title="Definition" note=${!current && !checked.error && 'Checking…'} actions=${actions || undefined} flush>
        <div class="editor-text">
          <div class="editor-lines" aria-hidden="true">${lines.map((_, i) => html`<div class=${marked.has(i + 1) ? 'marked' : ''}>${i + 1}</div>`)}</div>
          <textarea ref=${area} aria-label="YAML" spellcheck=${false} wrap="off" rows=${Math.max(12, lines.length + 1)} value=${text}
            onInput=${(/** @type {{currentTarget: HTMLTextAreaElement}} */ event) => setText(event.currentTarget.value)} />
        </div>
      <//>
      <${Loaded} query=${checked}>${(/** @type {Check} */ data) => html`<${Findings} ...${data} onSelect=${select} />`}<//>
    </div>
    <${Preview} yaml=${settled} applied=${checked.data?.problems.length === 0 ? checked.data.applied : []} />
  </div>`;
}

/** @param {byssus.definitions.v1.AppliedDefinition} applied */
function effect({ definition, change, inPlace }) {
  const what = inPlace ? 'is changed without a rebuild' : (Object(EFFECTS)[change] ?? 'is applied');
  return `${definition?.kind} ${definition?.name} ${what}`;
}

/** @param {Check & {onSelect: (problem: TextProblem) => void}} props */
function Findings({ problems, applied, onSelect }) {
  const warnings = applied.flatMap(({ warnings, unchecked }) =>
    unchecked ? [...warnings, `The tables were not checked: ${unchecked}`] : warnings,
  );
  return html`<div class="stack" aria-live="polite">
    ${problems.map(
      (problem) => html`<${Notice} tone="bad">
        <button type="button" class="small" onClick=${() => onSelect(problem)}>Line ${problem.line}</button> ${problem.text}
      <//>`,
    )}
    ${warnings.map((warning) => html`<${Notice} tone="warn">${warning}<//>`)}
    ${problems.length === 0 && html`<${Notice} tone="ok" title="No problems">If you apply it, ${applied.map(effect).join(', ')}.<//>`}
  </div>`;
}

/** @type {(yaml: string, signal: AbortSignal) => Promise<Check>} */
async function check(yaml, signal) {
  try {
    const request = { yaml, validateOnly: true };
    const { applied } = await call('byssus.definitions.v1.DefinitionService/ApplyDefinitions', request, signal);
    return { applied, problems: applied.flatMap(({ schemaProblems }) => schemaProblems) };
  } catch (error) {
    if (!(error instanceof ApiError) || error.violations.length === 0) throw error;
    const problems = error.violations.map(({ description }) => {
      const [, line = '1', column = '1', text = description] = /^(\d+):(\d+): (.*)/s.exec(description) ?? [];
      return { line: Math.max(1, Number(line)), column: Math.max(1, Number(column)), text };
    });
    return { applied: [], problems };
  }
}
