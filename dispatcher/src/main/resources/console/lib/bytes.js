// Converts between the API's base64 and text. Keys use the escapes of the command line (`byssus help kv`).

const DECODER = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
/** Replaces invalid input, which is much faster than an exception. */
const LENIENT_DECODER = new TextDecoder('utf-8', { ignoreBOM: true });
const ENCODER = new TextEncoder();
/** Characters that are invisible or that reorder their neighbours. Scripts and emoji need the two joiners. */
const UNPRINTABLE = /(?!\u200c|\u200d)[\p{Cc}\p{Cf}\p{Cn}\p{Zl}\p{Zp}]/u;
/** @type {Record<string, number | undefined>} */
const ESCAPES = { 0: 0, t: 9, n: 10, r: 13, '\\': 92, '/': 47 };

/** @param {string} base64 */
export function fromBase64(base64) {
  const binary = atob(base64);
  const bytes = new Uint8Array(binary.length);
  for (let i = 0; i < binary.length; i++) bytes[i] = binary.charCodeAt(i);
  return bytes;
}

/** @param {Iterable<number>} bytes */
export function toBase64(bytes) {
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
}

/**
 * Returns the text that the bytes encode, or undefined if they are not valid UTF-8.
 * @param {Uint8Array} bytes
 */
export function utf8(bytes) {
  try {
    return DECODER.decode(bytes);
  } catch {
    return undefined;
  }
}

/**
 * Returns a text's UTF-8 bytes as base64.
 * @param {string} text
 */
export function textToBase64(text) {
  return toBase64(ENCODER.encode(text));
}

/** @param {number} byte */
export function hex(byte) {
  return byte.toString(16).padStart(2, '0');
}

/**
 * Returns bytes as one line of text, with escapes for whatever is not printable UTF-8. `unescapeBytes` reverses it.
 * @param {Uint8Array} bytes
 */
export function escapeBytes(bytes) {
  let text = '';
  for (let at = 0; at < bytes.length;) {
    const first = bytes[at] ?? 0;
    const length = first < 0xc2 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    const character =
      length > 1 ? characterOf(bytes.subarray(at, at + length)) : first < 0x80 ? String.fromCharCode(first) : undefined;
    if (character === undefined || character === '\\' || UNPRINTABLE.test(character)) {
      text += `\\${Object.keys(ESCAPES).find((letter) => ESCAPES[letter] === first) ?? `x${hex(first)}`}`;
      at++;
    } else {
      text += character;
      at += length;
    }
  }
  return text;
}

/** @param {Uint8Array} bytes of one character, if they are valid UTF-8 */
function characterOf(bytes) {
  const text = LENIENT_DECODER.decode(bytes);
  return text.includes('\ufffd') && bytes.join() !== '239,191,189' ? undefined : text;
}

/**
 * Returns the bytes that a text with escapes stands for, as base64.
 * @param {string} text
 * @throws {SyntaxError} if an escape is invalid
 */
export function unescapeBytes(text) {
  const parts = text.split(/(\\x[0-9a-fA-F]{2}|\\.?)/su);
  return toBase64(
    parts.flatMap((part) => {
      if (!part.startsWith('\\')) return [...ENCODER.encode(part)];
      const byte = part.length === 4 ? Number.parseInt(part.slice(2), 16) : ESCAPES[part.slice(1)];
      if (byte !== undefined) return [byte];
      throw new SyntaxError(`Unknown escape ${part}. The valid escapes are \\0 \\t \\n \\r \\\\ \\/ and \\xHH.`);
    }),
  );
}

/**
 * Returns a key as `PARTITION` or `PARTITION/SORT`.
 * @param {byssus.kv.v1.Key} key
 */
export function showKey({ partitionKey, sortKey }) {
  const partition = escapeBytes(fromBase64(partitionKey)).replaceAll('/', '\\/');
  return sortKey ? `${partition}/${escapeBytes(fromBase64(sortKey))}` : partition;
}

/**
 * Reverses `showKey`.
 * @param {string} text
 * @returns {byssus.kv.v1.Key}
 * @throws {SyntaxError} if an escape is invalid or the partition key is empty
 */
export function parseKey(text) {
  const [, partition = '', sort = ''] = /^((?:\\.?|[^\\/])*)\/?(.*)$/su.exec(text) ?? [];
  if (!partition) throw new SyntaxError('The partition key is empty. Write a key as PARTITION or PARTITION/SORT.');
  return { partitionKey: unescapeBytes(partition), sortKey: unescapeBytes(sort) };
}
