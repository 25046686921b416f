// The button that pauses or resumes a definition.
import { call } from '../../lib/api.js';
import { ConfirmButton } from '../../lib/confirm.js';
import { html } from '../../lib/preact.js';
import { may } from '../../lib/session.js';
import { keyOf } from './health.js';

/**
 * `onDone` receives what other systems must retain during the pause.
 * @param {{definition: byssus.definitions.v1.Definition, onDone: (warnings: string[]) => void}} props
 */
export function PauseButton({ definition, onDone }) {
  const { kind, name, generations, pause } = definition;
  if (!may('MANAGE', keyOf(definition)) || generations[0]?.state === 'REMOVING') return null;
  if (pause) {
    const resume = async () => {
      await call('byssus.definitions.v1.DefinitionService/ResumeDefinition', { kind, name });
      onDone([]);
    };
    return html`<${ConfirmButton} key="resume" label="Resume" title="Resume ${kind} ${name}?" run=${resume}>
      It continues from where it stopped.
    <//>`;
  }
  const run = async () => {
    const { warnings } = await call('byssus.definitions.v1.DefinitionService/PauseDefinition', { kind, name });
    onDone(warnings);
  };
  return html`<${ConfirmButton} key="pause" label="Pause" title="Pause ${kind} ${name}?" run=${run}>
    Its results stay readable, but neither they nor the definitions that read them are updated until it is resumed.
  <//>`;
}
