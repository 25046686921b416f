// The code that reads one record, for each kind of client.
import { fromBase64, hex, utf8 } from '../../lib/bytes.js';
import { shellWord } from '../../lib/format.js';

/**
 * @param {string} namespace
 * @param {byssus.kv.v1.Key} key
 * @param {{origin: string, secure: boolean, endpoint: string}} server `endpoint` is a dispatcher's gRPC address
 * @returns {Record<string, string>}
 */
export function readSnippets(namespace, { partitionKey, sortKey }, { origin, secure, endpoint }) {
  const parts = [partitionKey, sortKey].filter(Boolean).map(fromBase64);
  const texts = parts.map(utf8);
  const literals = texts.includes(undefined) ? undefined : texts.map((text) => JSON.stringify(text));
  const digits = parts.map((part) => Array.from(part, hex).join(''));
  const python = literals ?? digits.map((part) => `bytes.fromhex("${part}")`);
  const java = literals ?? digits.map((part) => `HexFormat.of().parseHex("${part}")`);
  const query = parts.map((part, i) => `${i ? 'sortKey' : 'partitionKey'}=${percentEncode(part)}`).join('&');
  const url = shellWord(`${origin}/v1/namespaces/${namespace}/records?${query}`);
  const records = `client.namespace(${JSON.stringify(namespace)})`;
  const address = JSON.stringify(endpoint);
  const pythonClient = secure
    ? `import os, byssus\nclient = byssus.Client(${address}, ca_file="ca.crt", token=os.environ["TOKEN"])`
    : `import byssus\nclient = byssus.Client(${address})`;
  const javaClient = secure
    ? `ByssusClient.builder().endpoints(${address})\n    .tls(Path.of("tls")).tokenFile(Path.of("token")).build()`
    : `ByssusClient.connect(${address})`;
  return {
    curl: `curl ${secure ? '-H "Authorization: Bearer $TOKEN" ' : ''}${url}`,
    Python: `${pythonClient}\n${records}.get(${sortKey ? `(${python.join(', ')})` : python[0]})`,
    Java: `ByssusClient client = ${javaClient};\n${records}.get(Key.of(${java.join(', ')}));`,
  };
}

/** @param {Uint8Array} bytes */
function percentEncode(bytes) {
  return String.fromCharCode(...bytes).replace(/[^\w.-]/g, (character) => `%${hex(character.charCodeAt(0))}`);
}
