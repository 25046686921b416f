// The client of the HTTP API (the Connect protocol with JSON). 64-bit integers are strings, and bytes are base64.
import { Cell } from './cell.js';

const TOKEN_KEY = 'byssus.token';
const TIMEOUT_MS = 15_000;
const RESPONSE_MARGIN_MS = 2000;
const END_OF_STREAM = 2;
const ENVELOPE_BYTES = 5;

/** A failed call. */
export class ApiError extends Error {
  /**
   * @param {string} code the Connect code, such as `not_found`
   * @param {string} message
   * @param {string} reason the name of a byssus.error.v1.ErrorReason; empty if the error has none
   * @param {{field: string, description: string}[]} violations the invalid fields of the request
   */
  constructor(code, message, reason = '', violations = []) {
    super(message);
    this.code = code;
    this.reason = reason;
    this.violations = violations;
  }
}

/**
 * The last error with which the dispatcher rejected the caller's credentials.
 * @type {Cell<ApiError | undefined>}
 */
export const rejection = new Cell(/** @type {ApiError | undefined} */ (undefined));

/** Whether this browser tab holds a bearer token. */
export function hasToken() {
  return sessionStorage.getItem(TOKEN_KEY) !== null;
}

/**
 * Keeps the token until the browser tab is closed.
 * @param {string} token empty to remove the token
 */
export function setToken(token) {
  if (token) sessionStorage.setItem(TOKEN_KEY, token);
  else sessionStorage.removeItem(TOKEN_KEY);
}

/**
 * Calls a unary RPC.
 * @template {keyof byssus.Unary} M
 * @param {M} method
 * @param {byssus.Input<byssus.Unary[M]['request']>} request
 * @param {AbortSignal} [signal]
 * @returns {Promise<byssus.Unary[M]['response']>}
 */
export async function call(method, request, signal) {
  const headers = { 'Content-Type': 'application/json', 'Connect-Timeout-Ms': `${TIMEOUT_MS}` };
  // A dispatcher that hangs does not enforce the deadline, and the page would keep showing its last response.
  const bounded = AbortSignal.any([AbortSignal.timeout(TIMEOUT_MS + RESPONSE_MARGIN_MS), ...(signal ? [signal] : [])]);
  const response = await post(method, headers, JSON.stringify(request), bounded);
  return response.json().catch((error) => Promise.reject(disconnected(error, bounded)));
}

/**
 * Calls a server-streaming RPC. Leaving the loop or aborting the signal cancels the call.
 * @template {keyof byssus.Streaming} M
 * @param {M} method
 * @param {byssus.Input<byssus.Streaming[M]['request']>} request
 * @param {AbortSignal} [signal]
 * @returns {AsyncGenerator<byssus.Streaming[M]['response']>}
 */
export async function* stream(method, request, signal) {
  const json = new TextEncoder().encode(JSON.stringify(request));
  const body = new Uint8Array(ENVELOPE_BYTES + json.length);
  new DataView(body.buffer).setUint32(1, json.length);
  body.set(json, ENVELOPE_BYTES);
  const response = await post(method, { 'Content-Type': 'application/connect+json' }, body, signal);
  const reader = /** @type {ReadableStream<Uint8Array>} */ (response.body).getReader();
  let chunk = /** @type {Uint8Array} */ (new Uint8Array());

  /** @param {number} length */
  async function take(length) {
    const bytes = new Uint8Array(length);
    for (let filled = 0; filled < length;) {
      if (chunk.length === 0) {
        const next = await reader.read().catch((error) => Promise.reject(disconnected(error, signal)));
        if (next.done) throw disconnected();
        chunk = next.value;
      }
      const part = chunk.subarray(0, length - filled);
      bytes.set(part, filled);
      filled += part.length;
      chunk = chunk.subarray(part.length);
    }
    return bytes;
  }

  try {
    while (true) {
      const envelope = new DataView((await take(ENVELOPE_BYTES)).buffer);
      const message = JSON.parse(new TextDecoder().decode(await take(envelope.getUint32(1))));
      if (envelope.getUint8(0) & END_OF_STREAM) {
        // The browser reuses a connection only if the response was read to its end.
        await reader.read();
        if (message.error) throw failure(message.error);
        return;
      }
      yield message;
    }
  } finally {
    reader.cancel().catch(() => {});
  }
}

/**
 * Collects the items of all pages of a list.
 * @template {{nextPageToken: string}} R
 * @template T
 * @param {(pageToken: string) => Promise<R>} readPage
 * @param {(response: R) => T[]} itemsOf
 */
export async function allPages(readPage, itemsOf) {
  /** @type {T[][]} */
  const pages = [];
  let pageToken = '';
  do {
    const response = await readPage(pageToken);
    pages.push(itemsOf(response));
    pageToken = response.nextPageToken;
  } while (pageToken);
  return pages.flat();
}

/**
 * @param {string} method
 * @param {Record<string, string>} headers
 * @param {BodyInit} body
 * @param {AbortSignal} [signal]
 */
async function post(method, headers, body, signal) {
  const token = sessionStorage.getItem(TOKEN_KEY);
  const response = await fetch(method, {
    method: 'POST',
    headers: { ...headers, 'Connect-Protocol-Version': '1', ...(token ? { Authorization: `Bearer ${token}` } : {}) },
    body,
    signal,
  }).catch((error) => Promise.reject(disconnected(error, signal)));
  if (response.ok) return response;
  throw failure(await response.json().catch(() => ({ message: `The request failed with HTTP ${response.status}.` })));
}

/**
 * @param {{code?: string, message?: string,
 *     details?: {type: string, debug?: {reason?: string, fieldViolations?: ApiError['violations']}}[]}} error
 */
function failure({ code = 'unknown', message = code, details = [] }) {
  const info = details.find((detail) => detail.type === 'google.rpc.ErrorInfo');
  const invalid = details.find((detail) => detail.type === 'google.rpc.BadRequest');
  const error = new ApiError(code, message, info?.debug?.reason, invalid?.debug?.fieldViolations);
  if (code === 'unauthenticated') rejection.set(error);
  return error;
}

/**
 * @param {unknown} [cause]
 * @param {AbortSignal} [signal]
 */
function disconnected(cause, signal) {
  if (signal?.aborted && signal.reason.name !== 'TimeoutError') return cause;
  return new ApiError('unavailable', `Cannot reach the dispatcher at ${location.host}. Check that it is running.`);
}
