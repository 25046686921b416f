import { call } from '../../lib/api.js';
import { parseKey } from '../../lib/bytes.js';
import { dateTime, duration, shellWord } from '../../lib/format.js';
import { html, useState } from '../../lib/preact.js';
import { useQuery } from '../../lib/query.js';
import { hrefWith, replaceParameters } from '../../lib/router.js';
import { identity, may } from '../../lib/session.js';
import { Empty, Loaded } from '../../lib/states.js';
import { Pager, Table } from '../../lib/table.js';
import { Badge, Card, Command, Facts, Segmented } from '../../lib/ui.js';
import { ErrorMark, preview, Value } from '../../lib/value.js';
import { ResultCondition } from '../pipelines/condition.js';
import { EditButtons } from './edit.js';
import { readSnippets } from './snippets.js';
import { SourceRows } from './source-rows.js';

const VERSIONS_PER_PAGE = 10;

/**
 * One record, in the version that the parameter `version` names, or else in its newest.
 * @param {import('./index.js').NamespaceView & {keyText: string, gets: number, onWritten: () => void}} props
 *     a change of `gets` reads it again
 */
export function RecordPanel({ name, namespace, owner, query, keyText, gets, onWritten }) {
  const key = parseKey(keyText);
  const version = query.get('version') ?? '';
  const [written, setWritten] = useState(false);
  // Another replica may not have applied the write yet.
  const options = written ? /** @type {const} */ ({ consistency: 'LINEARIZABLE' }) : {};
  const read = useQuery(
    (signal) =>
      call('byssus.kv.v1.KvService/Get', { namespace: name, key, atVersion: version || '0', options }, signal),
    [version, gets],
  );
  function onDone() {
    setWritten(true);
    onWritten();
  }
  const editable = read.data && !version && !namespace.servedAs;
  const actions = html`${editable && html`<${EditButtons} name=${name} namespace=${namespace} keyText=${keyText} record=${read.data?.record} onDone=${onDone} />`}
    ${version && html`<a href=${hrefWith({ version: '' })}>Newest version</a>`}
    <button type="button" class="small" onClick=${read.reload}>Refresh</button>
    <a href=${hrefWith({ key: '', version: '', older: '', explain: '' })}>Close</a>`;

  /** @param {byssus.kv.v1.GetResponse} response */
  function content({ record, context }) {
    const derived = Boolean(namespace.servedAs);
    const condition = derived && html`<${ResultCondition} reads=${[context]} />`;
    if (!record) {
      const writable = !derived && !version && namespace.spec?.conflictRule !== 'VERSION';
      return html`${condition}<${Empty} title=${version ? 'This version is deleted or no longer kept' : 'No record has this key'}
        command=${writable && `byssus kv put ${name} -- ${shellWord(keyText)} VALUE`} />`;
    }
    return html`${condition}<${Value} base64=${record.value} />
      <${Facts} facts=${[
        ['Version', html`<code>${record.version}</code>`],
        ['Expires', Number(record.expiresMs) ? dateTime(record.expiresMs) : 'Never'],
        ['Shard', context?.shard],
        ['Maximum staleness', !derived && context && Number(context.ageMs) > 0 && duration(context.ageMs)],
      ]} />`;
  }

  return html`<div class="stack record">
    <${Card} title=${html`<code class="record-key">${keyText}</code>`} actions=${actions}><${Loaded} query=${read}>${content}<//><//>
    ${owner?.kind === 'View' && html`<${SourceRows} view=${owner.name} recordKey=${key} id=${query.get('explain')} />`}
    ${read.data && html`<${Versions} name=${name} namespace=${namespace} recordKey=${key} shown=${read.data.record?.version} older=${query.get('older') ?? ''} />`}
    <${Snippets} name=${namespace.servedAs || name} recordKey=${key} />
  </div>`;
}

/** @param {{name: string, recordKey: byssus.kv.v1.Key}} props */
function Snippets({ name, recordKey }) {
  const [client, setClient] = useState('curl');
  // A caller who may not list the nodes gets a placeholder.
  const nodes = useQuery(
    async (signal) =>
      may('DESCRIBE', 'cluster')
        ? call('byssus.admin.v1.AdminService/ListNodes', { pageSize: 1000 }, signal)
        : undefined,
    [],
  );
  const dispatcher = nodes.data?.nodes.find((node) => node.role === 'DISPATCHER' && node.up);
  const snippets = readSnippets(name, recordKey, {
    origin: new URL('.', location.href).href.slice(0, -1),
    secure: identity.value?.mode === 'enforce',
    endpoint: dispatcher?.address ?? 'DISPATCHER:7400',
  });
  const choice = html`<${Segmented} label="Client" options=${Object.keys(snippets)} value=${client} onChange=${setClient} />`;
  return html`<${Card} title="Read it from code" actions=${choice}><${Command} text=${snippets[client]} /><//>`;
}

/**
 * @param {{name: string, namespace: byssus.admin.v1.Namespace, recordKey: byssus.kv.v1.Key, shown?: string,
 *     older: string}} props `older` is a page token
 */
function Versions({ name, namespace, recordKey: key, shown, older }) {
  const list = useQuery(
    (signal) =>
      call(
        'byssus.kv.v1.KvService/ListVersions',
        { namespace: name, key, limit: VERSIONS_PER_PAGE, pageToken: older },
        signal,
      ),
    [older, shown],
  );
  const kept = namespace.spec?.maxVersions || 1;
  /** @type {import('../../lib/table.js').Column<byssus.kv.v1.RecordVersion>[]} */
  const columns = [
    { title: 'Version', class: 'mono', cell: ({ version }) => html`<a href=${hrefWith({ version })}>${version}</a>` },
    {
      title: 'Value',
      class: 'mono clip',
      cell: ({ value }) =>
        value === undefined ? html`<${Badge}>Deleted<//>` : html`<${ErrorMark} base64=${value} />${preview(value)}`,
    },
  ];
  return html`<${Card} title="Versions" note=${kept === 1 ? 'The namespace keeps only the newest.' : `The namespace keeps up to ${kept}.`} flush>
    <${Loaded} query=${list}>
      ${(/** @type {byssus.kv.v1.ListVersionsResponse} */ { versions, nextPageToken }) => html`<div>
        <${Table} label="Versions" columns=${columns} rows=${versions} empty=${html`<${Empty} title="No versions" />`}
          selected=${(/** @type {byssus.kv.v1.RecordVersion} */ row) => row.version === shown} />
        ${
          (older || nextPageToken) &&
          html`<${Pager} previousText="First" previous=${older && (() => replaceParameters({ older: '' }))}
            next=${nextPageToken && (() => replaceParameters({ older: nextPageToken }))}>Newest first<//>`
        }
      </div>`}
    <//>
  <//>`;
}
