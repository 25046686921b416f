// The Pipelines area: `#/pipelines` shows all definitions, and `#/pipelines/KIND/NAME` shows one.
// `#/pipelines/edit` is the editor.
import { html } from '../../lib/preact.js';
import { DefinitionPage } from './definition.js';
import { EditorPage } from './editor.js';
import { Overview } from './overview.js';

/** @param {import('../../lib/router.js').Route} route */
export default function Pipelines({ path: [kind, name], query }) {
  if (kind === 'edit') {
    return html`<${EditorPage} key=${query.toString()} kind=${query.get('kind') ?? ''} name=${query.get('name') ?? ''} />`;
  }
  if (kind && name) return html`<${DefinitionPage} kind=${kind} name=${name} query=${query} />`;
  return html`<${Overview} query=${query} />`;
}
