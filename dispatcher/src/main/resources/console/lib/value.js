import { escapeBytes, fromBase64, hex, utf8 } from './bytes.js';
import { count, plural } from './format.js';
import { errorsIn, indentJson, isJson } from './json.js';
import { html, useMemo, useState } from './preact.js';
import { Badge, CopyButton, Notice, Segmented } from './ui.js';

/** Larger documents are indented without colours, because each coloured token is an element. */
const MAX_COLOURED_TOKENS = 10_000;
const PREVIEW_BYTES = 240;
/** Formatting a value of 1 MiB blocks the page for seconds, so the rest is shown only on request. */
const FIRST_BYTES = 65_536;
const MAX_LISTED_ERRORS = 5;

/**
 * A value as JSON, text or hex. Pass either `base64` or `text`.
 * @param {{base64?: string, text?: string}} props
 */
export function Value({ base64, text }) {
  const { bytes, decoded, formats } = useMemo(() => {
    const bytes = text === undefined ? fromBase64(base64 ?? '') : new TextEncoder().encode(text);
    const decoded = utf8(bytes);
    if (decoded !== undefined && isJson(decoded)) return { bytes, decoded, formats: ['JSON', 'Text', 'Hex'] };
    const printable = decoded !== undefined && !/(?![\t\n\r])\p{Cc}/u.test(decoded);
    return printable ? { bytes, decoded, formats: ['Text', 'Hex'] } : { bytes, formats: ['Hex', 'Text'] };
  }, [base64, text]);
  const [chosen, setChosen] = useState('');
  const format = formats.includes(chosen) ? chosen : formats[0];
  const [whole, setWhole] = useState(false);
  const cut = !whole && bytes.length > FIRST_BYTES;
  const content = useMemo(() => {
    const shown = cut ? bytes.subarray(0, FIRST_BYTES) : bytes;
    if (format === 'Hex') return hexDump(shown);
    if (decoded === undefined) return escapeBytes(shown);
    // As a stream, the decoder omits a character that the cut has split.
    if (cut) return new TextDecoder('utf-8', { ignoreBOM: true }).decode(shown, { stream: true });
    return format === 'JSON' ? colouredJson(decoded) : decoded;
  }, [bytes, format, cut]);
  const copied = () => (format === 'Hex' ? Array.from(bytes, hex).join('') : (decoded ?? escapeBytes(bytes)));

  return html`<div class="value">
    <${ErrorValues} text=${decoded ?? ''} />
    <div class="value-bar">
      <${Segmented} label="Format" options=${formats} value=${format} onChange=${setChosen} />
      <span class="muted">${cut && 'first 64 KiB of '}${plural(bytes.length, 'byte')}</span>
      ${cut && html`<button type="button" onClick=${() => setWhole(true)}>Show all</button>`}
      <${CopyButton} text=${copied} />
    </div>
    <pre class=${format === 'Hex' ? 'code nowrap' : 'code'} tabindex="0">${content}</pre>
  </div>`;
}

/**
 * JSON text, indented and coloured, without a toolbar. Other text is shown unchanged.
 * @param {{text: string}} props
 */
export function Json({ text }) {
  return html`<${ErrorValues} text=${text} />
    <pre class="code" tabindex="0">${useMemo(() => (isJson(text) ? colouredJson(text) : text), [text])}</pre>`;
}

/**
 * Lists the parts of a value that could not be computed.
 * @param {{text: string}} props
 */
function ErrorValues({ text }) {
  const errors = useMemo(() => errorsIn(text), [text]);
  if (errors.length === 0) return null;
  const more = errors.length - MAX_LISTED_ERRORS;
  return html`<div class="error-values"><${Notice} tone="bad" title="${plural(errors.length, 'value')} could not be computed">
    ${errors
      .slice(0, MAX_LISTED_ERRORS)
      .map(
        ({ path, code, message }) =>
          html`<div>${path && html`<code>${path}</code>: `}${code}${message && `, ${message}`}</div>`,
      )}
    ${more > 0 && `and ${count(more)} more`}
  <//></div>`;
}

/**
 * Marks the preview of a value that contains an error, which may be beyond the preview's end. Pass either `base64` or
 * `text`.
 * @param {{base64?: string, text?: string}} props
 */
export function ErrorMark({ base64, text }) {
  const [error] = useMemo(() => errorsIn(text ?? atob(base64 ?? '')), [base64, text]);
  return error ? html`<${Badge} tone="bad" title=${error.code}>Error<//> ` : null;
}

/**
 * Returns the beginning of a value as one line, for a table cell.
 * @param {string} base64
 */
export function preview(base64) {
  const start = base64.slice(0, (PREVIEW_BYTES / 3) * 4);
  const bytes = fromBase64(start);
  const cut = start.length < base64.length;
  // The cut may split a character of up to four bytes.
  for (let dropped = 0; dropped < (cut ? 4 : 1); dropped++) {
    const text = utf8(bytes.subarray(0, bytes.length - dropped));
    if (text !== undefined && !/(?![\t\n\r])\p{Cc}/u.test(text)) return cut ? `${text}…` : text;
  }
  return escapeBytes(bytes) + (cut ? '…' : '');
}

/** @param {string} text */
function colouredJson(text) {
  const tokens = indentJson(text);
  if (tokens.length > MAX_COLOURED_TOKENS) return tokens.map((token) => token.text).join('');
  return tokens.map(({ kind, text }) => (kind ? html`<span class="json-${kind}">${text}</span>` : text));
}

/** @param {Uint8Array} bytes */
function hexDump(bytes) {
  const lines = [];
  for (let offset = 0; offset < bytes.length; offset += 16) {
    const row = [...bytes.subarray(offset, offset + 16)];
    const ascii = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${offset.toString(16).padStart(6, '0')}  ${row.map(hex).join(' ').padEnd(47)}  ${ascii}`);
  }
  return lines.join('\n');
}
