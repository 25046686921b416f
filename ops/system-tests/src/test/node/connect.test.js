'use strict';

// Calls the HTTP API with connect-es, the Connect project's own client.
//
// The descriptors are a FileDescriptorSet of the services and of google/rpc/error_details.proto.
//
//   npm install
//   node connect.test.js http://127.0.0.1:7405 descriptors.binpb
//   node connect.test.js https://127.0.0.1:7405 descriptors.binpb ca.crt token

const assert = require('node:assert/strict');
const { randomBytes } = require('node:crypto');
const fs = require('node:fs');
const { before, test } = require('node:test');
const { createFileRegistry, fromBinary } = require('@bufbuild/protobuf');
const { FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt');
const { Code, createClient } = require('@connectrpc/connect');
const { compressionGzip, createConnectTransport } = require('@connectrpc/connect-node');

const [BASE_URL, DESCRIPTORS, CA_FILE, TOKEN_FILE] = process.argv.slice(2);
const APPLIED = 2;
const LINEARIZABLE = 4;

const registry = createFileRegistry(fromBinary(FileDescriptorSetSchema, fs.readFileSync(DESCRIPTORS)));

const withToken = (next) => (request) => {
  request.header.set('authorization', `Bearer ${fs.readFileSync(TOKEN_FILE, 'utf8').trim()}`);
  return next(request);
};

function client(service, options = {}) {
  const transport = createConnectTransport({
    baseUrl: BASE_URL,
    httpVersion: '1.1',
    useBinaryFormat: false,
    defaultTimeoutMs: 30_000,
    sendCompression: compressionGzip,
    nodeOptions: CA_FILE ? { ca: fs.readFileSync(CA_FILE) } : {},
    interceptors: TOKEN_FILE ? [withToken] : [],
    ...options,
  });
  return createClient(registry.getService(service), transport);
}

const kv = client('byssus.kv.v1.KvService');
const namespace = `node-${randomBytes(6).toString('hex')}`;
const partitionKey = Buffer.from('東京');
const details = (error, type) => error.findDetails(registry.getMessage(`google.rpc.${type}`));

async function failure(promise) {
  return promise.then(
    () => assert.fail('the call succeeded'),
    (error) => error,
  );
}

async function all(stream) {
  const messages = [];
  for await (const message of stream) {
    messages.push(message);
  }
  return messages;
}

before(() => client('byssus.admin.v1.AdminService').createNamespace({ spec: { name: namespace } }));

test('binary values and 64-bit versions arrive unchanged, and a scan streams them', async () => {
  const values = [0, 1, 2].map(() => randomBytes(600_000));
  const versions = [];
  for (const [i, value] of values.entries()) {
    const key = { partitionKey, sortKey: Buffer.from([i]) };
    versions.push((await kv.put({ namespace, key, value, options: { acknowledgement: APPLIED } })).version);
  }
  const options = { consistency: LINEARIZABLE };

  const { record } = await kv.get({ namespace, key: { partitionKey, sortKey: Buffer.from([2]) }, options });
  const pages = await all(kv.scan({ namespace, partitionKey, options }));

  assert.ok(values[2].equals(record.value));
  assert.equal(record.version, versions[2]);
  assert.ok(pages.length > 1, 'the scan has several messages');
  assert.deepEqual(
    pages.flatMap((page) => page.records).map((each) => Buffer.from(each.value)),
    values,
  );
});

test('errors of unary calls and of streams have their code, details and request id', async () => {
  const absent = { namespace: `${namespace}-absent` };
  for (const error of [
    await failure(kv.get({ ...absent, key: { partitionKey } })),
    await failure(all(kv.scan({ ...absent, partitionKey }))),
  ]) {
    assert.equal(error.code, Code.NotFound);
    assert.equal(details(error, 'ErrorInfo')[0].reason, 'NAMESPACE_NOT_FOUND');
    assert.ok(error.metadata.get('x-request-id'));
  }

  const invalid = await failure(kv.put({ namespace, key: { partitionKey: randomBytes(5_000) } }));
  assert.equal(invalid.code, Code.InvalidArgument);
  assert.match(details(invalid, 'BadRequest')[0].fieldViolations[0].field, /key/);
});

test('a call without a token is refused if security is on', { skip: !TOKEN_FILE }, async () => {
  const anonymous = client('byssus.kv.v1.KvService', { interceptors: [] });

  assert.equal((await failure(anonymous.resolve({ namespace }))).code, Code.Unauthenticated);
});
