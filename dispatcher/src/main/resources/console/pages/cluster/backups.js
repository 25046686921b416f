import { call } from '../../lib/api.js';
import { ConfirmButton } from '../../lib/confirm.js';
import { ago, count, dateTime, duration, plural, size } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { href, navigate } from '../../lib/router.js';
import { may } from '../../lib/session.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Table } from '../../lib/table.js';
import { Advice, Badge, Card, CopyButton, Notice, Stat, Time } from '../../lib/ui.js';

/** @typedef {byssus.admin.v1.Backup} Backup */

/** @param {Backup} backup */
const complete = (backup) => Number(backup.completedMs) > 0;

export function Backups() {
  const query = useQuery(load, [], 3000);
  return html`<${Loaded} query=${query}>
    ${(/** @type {Awaited<ReturnType<typeof load>>} */ { status, backups, last }) => html`
      ${status.findings.map(
        ({ message, needsAction }) =>
          html`<${Notice} tone=${needsAction ? 'warn' : 'info'}><${Advice} text=${message} /><//>`,
      )}
      <div class="stats">
        <${Stat} label="Last backup" value=${last ? ago(last.startedMs) : 'None'} />
        <${Stat} label="Log size" value=${Number(status.logBytes) ? size(status.logBytes) : '–'} note="one copy" />
        <${Stat} label="Records in the log" value=${status.storeUrl ? count(status.logRecords) : '–'}
          note=${status.storeUrl && `${count(status.trimmedRecords)} trimmed`} />
        <${Stat} label="Log history" value=${status.storeUrl ? duration(status.logHistoryMs) : 'Unlimited'}
          note=${status.storeUrl ? 'kept at least' : 'the log is not trimmed'} />
      </div>
      <${BackupTable} storeUrl=${status.storeUrl} backups=${backups} onChanged=${query.reload} />`}
  <//>`;
}

/** @param {AbortSignal} signal */
async function load(signal) {
  const status = await call('byssus.admin.v1.BackupService/GetBackupStatus', {}, signal);
  const list = status.storeUrl ? await call('byssus.admin.v1.BackupService/ListBackups', {}, signal) : undefined;
  const backups = list?.backups.reverse() ?? [];
  // A backup can complete between the two calls.
  const last = backups.find(complete) ?? status.lastBackup;
  return { status, backups, last };
}

/** @param {{storeUrl: string, backups: Backup[], onChanged: () => void}} props */
function BackupTable({ storeUrl, backups, onChanged }) {
  if (!storeUrl) {
    return html`<${Card}>
      <${Empty} title="This cluster has no object store" command="byssus backup create">
        Set <code>store</code> in the control plane's configuration, and then take a backup.
      <//>
    <//>`;
  }
  const manages = may('MANAGE', 'cluster');
  /** @type {import('../../lib/table.js').Column<Backup>[]} */
  const columns = [
    { title: 'Backup', cell: (backup) => html`<b>${backup.number}</b>` },
    {
      title: 'State',
      cell: (backup) =>
        backup.problem
          ? html`<${Badge} tone="warn">Cannot be restored<//>`
          : complete(backup)
            ? html`<${Badge} tone="ok">Complete<//>`
            : html`<${Badge} tone="info">In progress<//>`,
    },
    { title: 'Started', class: 'nowrap', cell: (backup) => dateTime(backup.startedMs) },
    { title: 'Trigger', cell: (backup) => (backup.scheduled ? 'Schedule' : 'Request') },
    { title: 'Size', class: 'number', cell: (backup) => complete(backup) && size(backup.bytes) },
    { title: 'New data', class: 'number', cell: (backup) => complete(backup) && size(backup.newDataBytes) },
    { title: 'Expires', class: 'number', cell: (backup) => html`<${Time} ms=${backup.expiresMs} />` },
    { title: 'URL', cell: (backup) => html`<${CopyButton} text=${() => backup.url} />` },
    { title: '', class: 'number', cell: (backup) => manages && complete(backup) && verify(backup) },
  ];
  const create = html`<${ConfirmButton} label="Back up now" title="Take a backup?" onDone=${onChanged}
    run=${() => call('byssus.admin.v1.BackupService/CreateBackup', {})}>
    The backup contains every write that has been acknowledged. Only files that have changed since the last backup are uploaded.
  <//>`;
  return html`<${Card} title=${plural(backups.length, 'backup')} note=${storeUrl} actions=${manages && create} flush>
    <${Table} label="Backups" columns=${columns} rows=${backups} parameter="page" rowKey=${(/** @type {Backup} */ row) => row.number}
      empty=${html`<${Empty} title="No backups yet" command="byssus backup create" />`} />
  <//>`;
}

/** @param {Backup} backup */
function verify({ number }) {
  /** @param {FormData} fields */
  async function run(fields) {
    const { operation } = await call('byssus.admin.v1.BackupService/VerifyBackup', {
      number,
      deep: fields.has('deep'),
    });
    if (operation) navigate(href(['cluster', 'operations', operation.id]));
  }
  return html`<${ConfirmButton} small label="Verify" title="Verify backup ${number}?" run=${run}>
    Checks that every object of the backup is in the store and has the right size.
    <div class="field"><label><input type="checkbox" name="deep" /> Also read every object and check its hash</label></div>
  <//>`;
}
