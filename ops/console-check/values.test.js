// The conversions between the API's JSON and the page must not change a user's data.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  escapeBytes,
  parseKey,
  showKey,
  toBase64,
  unescapeBytes,
} from '../../dispatcher/src/main/resources/console/lib/bytes.js';
import { count, duration, shellWord, size } from '../../dispatcher/src/main/resources/console/lib/format.js';
import { errorsIn, indentJson, parseExact, parseValues } from '../../dispatcher/src/main/resources/console/lib/json.js';

const base64 = (text) => Buffer.from(text).toString('base64');
const indented = (text) =>
  indentJson(text)
    .map((token) => token.text)
    .join('');

test('every byte survives being shown as a key and parsed again', () => {
  for (let first = 0; first < 256; first++) {
    for (const second of [...Buffer.from('\0\n/0\\x'), 0x7f, 0x80, 0xad, 0xc3, 0xff]) {
      const key = { partitionKey: toBase64([first, second]), sortKey: toBase64([second, first]) };
      assert.deepEqual(parseKey(showKey(key)), key);
    }
  }
});

test('keys use the escapes of the command line', () => {
  assert.equal(showKey({ partitionKey: base64('a/b\\'), sortKey: base64('c/d\x0042\n') }), 'a\\/b\\\\/c/d\\042\\n');
  assert.equal(escapeBytes(Buffer.from('é😀\u202e\ufeff')), 'é😀\\xe2\\x80\\xae\\xef\\xbb\\xbf');
  assert.equal(escapeBytes(Uint8Array.of(0xe2, 0x82, 0x41, 0xed, 0xa0, 0x80)), '\\xe2\\x82A\\xed\\xa0\\x80');
  assert.equal(unescapeBytes('\\xC3\\xa9'), base64('é'));
});

test('an invalid key is rejected', () => {
  for (const key of ['', '/sort', 'a\\', 'a\\q', 'a\\x4', 'a/\\xzz', 'a\\😀']) {
    assert.throws(() => parseKey(key), SyntaxError, key);
  }
});

test('indenting JSON keeps digits, escapes, order and repeated names', () => {
  const text = '{"2":18446744073709551617,"1":[1.50,-0,1e400,{}],"2":"\\u00e9\\\\\\" {,}:","e":[]}';
  const lines = [
    '{',
    '  "2": 18446744073709551617,',
    '  "1": [',
    '    1.50,',
    '    -0,',
    '    1e400,',
    '    {}',
    '  ],',
  ];
  assert.equal(indented(text), [...lines, '  "2": "\\u00e9\\\\\\" {,}:",', '  "e": []', '}'].join('\n'));
});

test('the largest values are indented without growing without bound', () => {
  assert.equal(indented(`"${'\\"'.repeat(500_000)}"`).length, 1_000_002);
  assert.ok(indented('['.repeat(10_000) + ']'.repeat(10_000)).length < 2_000_000);
});

test('parsing JSON returns numbers as their text', () => {
  assert.deepEqual(parseExact('{"a":[9007199254740993,-1.10,"7",true,null]}'), {
    a: ['9007199254740993', '-1.10', '7', true, null],
  });
  assert.throws(() => parseExact('{1:2}'), SyntaxError);
});

test('figures are formatted with their units, and counts are exact', () => {
  assert.equal(count('18446744073709551615'), '18,446,744,073,709,551,615');
  assert.deepEqual([0, 1023, 1536, '1073741824'].map(size), ['0 B', '1,023 B', '1.5 KiB', '1 GiB']);
  assert.deepEqual([0.25, 1500, 185_000, 7_800_000, '604800000'].map(duration), [
    '0.25 ms',
    '1.5 s',
    '3 min 5 s',
    '2 h 10 min',
    '7 d',
  ]);
});

test('a suggested command quotes what a shell would interpret', () => {
  assert.deepEqual(['a/b', "it's $(x)"].map(shellWord), ['a/b', "'it'\\''s $(x)'"]);
});

test('the values of an index query are exact, and a malformed list is refused', () => {
  assert.deepEqual(parseValues('NL, BE'), ['NL, BE']);
  assert.deepEqual(parseValues(' ["[a]", 9007199254740993, true]'), ['[a]', '9007199254740993', 'true']);
  assert.deepEqual(parseValues('[["NL", 1.50], ["BE", 2]]'), ['NL', '1.50', 'BE', '2']);
  for (const text of ["['NL','BE']", '[NL, BE]', '["NL",]', '["NL"', '[]', '[null]', '[{"a": 1}]']) {
    assert.equal(parseValues(text), undefined, text);
  }
});

test('error values are found at any depth, but not inside a text', () => {
  const error = '{"byssus_error":{"code":"TOO_LARGE","message":"why"}}';
  assert.deepEqual(errorsIn(`{"a":[1,{"b":${error}}],"c":null}`), [
    { path: 'a[1].b', code: 'TOO_LARGE', message: 'why' },
  ]);
  assert.deepEqual(errorsIn('{"byssus_error":"DOCUMENT_FAILED","reason":"why"}'), [
    { path: '', code: 'DOCUMENT_FAILED', message: 'why' },
  ]);
  assert.deepEqual(errorsIn(JSON.stringify({ quoted: error, name: 'byssus_error' })), []);
  assert.deepEqual(errorsIn('"byssus_error": not JSON'), []);
  assert.equal(errorsIn(`${'['.repeat(50_000)}${error}${']'.repeat(50_000)}`).length, 1);
});
