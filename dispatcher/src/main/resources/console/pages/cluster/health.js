import { call } from '../../lib/api.js';
import { label, plural } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { Advice, Badge, Notice } from '../../lib/ui.js';

const REFRESH_MS = 5000;
const TONES = { FAULT: 'bad', RISK: 'warn', NOTE: 'neutral', SEVERITY_UNSPECIFIED: 'neutral' };

export function useHealth() {
  return useQuery((signal) => call('byssus.admin.v1.StatusService/CheckHealth', {}, signal), [], REFRESH_MS);
}

/**
 * Whether the cluster is healthy, and each problem with its remedy.
 * @param {{query: ReturnType<typeof useHealth>}} props
 */
export function Health({ query: { data, error } }) {
  // An earlier result must not be shown here: it may say "healthy" about a cluster that has since failed.
  if (error)
    return html`<${Notice} tone="bad" title="Cannot check the cluster's health"><${Advice} text=${error.message} /><//>`;
  if (!data) return html`<${Notice} title="Checking the cluster's health…" />`;
  const problems = data.findings.filter((finding) => finding.severity !== 'NOTE');
  const notes = data.findings.filter((finding) => finding.severity === 'NOTE');
  const fault = problems.some((finding) => finding.severity === 'FAULT');
  const title = data.healthy ? 'The cluster is healthy' : fault ? 'The cluster has a fault' : 'The cluster is at risk';

  return html`<div class="health">
    <${Notice} tone=${data.healthy ? 'ok' : fault ? 'bad' : 'warn'} title=${title}>
      ${problems.length > 0 && html`<${Findings} findings=${problems} />`}
      ${notes.length > 0 && html`<details><summary>${plural(notes.length, 'note')}</summary><${Findings} findings=${notes} /></details>`}
    <//>
  </div>`;
}

/** @param {{findings: byssus.admin.v1.HealthFinding[]}} props */
function Findings({ findings }) {
  return html`<ul class="findings">
    ${findings.map(
      ({ severity, problem, remedy }) => html`<li>
        <${Badge} tone=${TONES[severity]}>${label(severity)}<//>
        <div><${Advice} text=${problem} /><div class="muted"><${Advice} text=${remedy} /></div></div>
      </li>`,
    )}
  </ul>`;
}
