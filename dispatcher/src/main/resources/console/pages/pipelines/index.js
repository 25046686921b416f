// The Pipelines area: `#/pipelines` shows all definitions, and `#/pipelines/KIND/NAME` shows one.
import { html } from '../../lib/preact.js';
import { DefinitionPage } from './definition.js';
import { Overview } from './overview.js';

/** @param {import('../../lib/router.js').Route} route */
export default function Pipelines({ path: [kind, name], query }) {
  if (kind && name) return html`<${DefinitionPage} kind=${kind} name=${name} query=${query} />`;
  return html`<${Overview} query=${query} />`;
}
