// The results that the text in the editor would give.
import { call } from '../../lib/api.js';
import { fromBase64, parseKey, showKey, textToBase64, utf8 } from '../../lib/bytes.js';
import { size } from '../../lib/format.js';
import { html, useState } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Card, Notice } from '../../lib/ui.js';
import { Json } from '../../lib/value.js';

/** @param {{yaml: string, applied: byssus.definitions.v1.AppliedDefinition[]}} props `applied` is empty unless the text is valid */
export function Preview({ yaml, applied }) {
  const [key, setKey] = useState('');
  const tried = applied.findLast(({ canTry }) => canTry)?.definition;
  const actions = html`<input type="search" class="mono" aria-label="Key" placeholder="Key, then Enter" spellcheck=${false}
    onChange=${(/** @type {{currentTarget: HTMLInputElement}} */ event) => setKey(event.currentTarget.value)} />`;
  return html`<${Card} title="Result" note=${tried && `${tried.kind} ${tried.name}, from current rows`} actions=${actions}>
    ${
      tried
        ? html`<${Results} yaml=${yaml} name=${tried.name} keyText=${key} />`
        : html`<${Empty} title="No result">A valid view, or an aggregate over a table, shows its result here.<//>`
    }
  <//>`;
}

/** @param {{yaml: string, name: string, keyText: string}} props */
function Results({ yaml, name, keyText }) {
  const trial = useQuery(
    async (signal) => {
      const text = (/** @type {string} */ base64) => utf8(fromBase64(base64)) ?? '';
      const keys = (keyText ? [parseKey(keyText)] : []).map(({ partitionKey, sortKey }) => ({
        partitionKey: text(partitionKey),
        sortKey: text(sortKey),
      }));
      return call('byssus.definitions.v1.DefinitionService/TryDefinition', { yaml, name, keys }, signal);
    },
    [yaml, name, keyText],
  );
  return html`<${Loaded} query=${trial}>
    ${(
      /** @type {byssus.definitions.v1.TryDefinitionResponse} */ { results: [first], warnings },
    ) => html`<div class="stack">
      ${warnings.map((warning) => html`<${Notice} tone="warn">${warning}<//>`)}
      ${first && html`<${Result} ...${first} found=${first.key} />`}
    </div>`}
  <//>`;
}

/** @param {byssus.definitions.v1.TrialResult & {found?: byssus.definitions.v1.TrialKey}} props */
function Result({ found, json, bytes, omitted, failures }) {
  const key = showKey({
    partitionKey: textToBase64(found?.partitionKey ?? ''),
    sortKey: textToBase64(found?.sortKey ?? ''),
  });
  return html`<p class="muted">Key <code>${key}</code> · ${omitted || size(bytes)}</p>
    ${failures.map((failure) => html`<${Notice} tone="warn" title="An expression failed">${failure}<//>`)}
    ${json && html`<${Json} text=${json} />`}`;
}
