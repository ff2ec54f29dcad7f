// The HTTP API. Nothing else in the web interface sends requests.

import { encodePath, hasDotSegment, namespace } from './paths.js';
import { parse, parseAnswer } from './json.js';
import { signal } from './signals.js';

/**
 * @typedef {object} Answer
 * @property {number} status
 * @property {any} data
 * @property {any} auth
 * @property {any} wrap_info
 * @property {string[]} warnings
 * @property {string} requestId
 * @property {any} body The whole answer.
 */
/**
 * @typedef {object} Options
 * @property {any} [body]
 * @property {Blob} [file] Is sent as it is, instead of `body`.
 * @property {Record<string, string | number | undefined>} [query] Never values of secrets: these are in logs.
 * @property {string} [token] Instead of the session's, for example a wrapping token. Empty for none.
 * @property {string} [namespace] Instead of the page's.
 * @property {string} [wrapTTL]
 * @property {AbortSignal} [signal]
 * @property {boolean} [quiet] Background work that the page does not show among its requests.
 * @property {boolean} [showsWarnings] The page itself shows the warnings in the answer.
 * @property {boolean} [isSecret] The answer has values that may be saved again, so its numbers keep their spelling.
 * @property {boolean} [isUntrusted] A tenant may have chosen the path, so it must not lead to a token's own routes.
 * @property {boolean} [isNew] It is sent even if the same request is held already.
 * @property {boolean} [isCreateOnly] The server refuses the write if it would replace something.
 * @property {boolean} [isFile] The answer is a file, and `data` its Blob.
 * @property {number[]} [accept] Statuses that are no errors here, such as 404 for an empty list.
 */
/**
 * @typedef {{ method: string, path: string, query: [name: string, value: string][], fields: string[], wrapTTL?:
 *   string }} Call What a page shows about a request.
 */

export class ApiError extends Error {
  /**
   * @param {number} status 0 if there was no answer
   * @param {string[]} messages
   * @param {Call} call
   * @param {any} [body]
   * @param {string} [requestId] Only refusals have one.
   */
  constructor(status, messages, call, body, requestId = '') {
    super(messages.join('\n') || `HTTP ${status}`);
    this.status = status;
    this.messages = messages;
    this.call = call;
    this.requestId = requestId;
    this.body = body;
    /** The field of the request that is wrong, if the server has named one. */
    this.field = '';
    /** The kind of error, if the server has named one. Its messages are Vault's, and no code reads them. */
    this.code = '';
  }

  get isSealed() {
    return this.code === 'sealed';
  }

  /** A write with `isCreateOnly` has found its object. */
  get isTaken() {
    return this.status === 412;
  }

  get isInvalidToken() {
    return this.code === 'invalid_token';
  }
}

/** The request was not sent, because its path has `.` or `..`. */
export class DotSegmentError extends Error {}

/** The server has not performed the request, and holds it until others approve it. */
export class HeldError extends Error {
  /** @param {string} accessor */
  constructor(accessor) {
    super();
    this.accessor = accessor;
  }
}

/** The requests of the present page, without secrets. */
export const calls = signal(/** @type {Call[]} */ ([]));

/** Counts refusals, after which the known rights are out of date. */
export const refusals = signal(0);

/** How many requests have had no answer for so long that the person should know. */
export const overdue = signal(0);

const PATIENCE = 5000;
/** Longer than the server's own limit of 90 seconds: giving up earlier would lose credentials that it still creates. */
const TIME_LIMIT = 100_000;

/**
 * Counts a request among the overdue ones while it is, and aborts it at the time limit.
 * @param {AbortSignal | undefined} cancelled
 */
function watch(cancelled) {
  const limit = new AbortController();
  let isOverdue = false;
  const timers = [
    setTimeout(() => {
      isOverdue = true;
      overdue.value = overdue.peek() + 1;
    }, PATIENCE),
    setTimeout(() => limit.abort(), TIME_LIMIT),
  ];
  const stop = () => {
    timers.splice(0).forEach(clearTimeout);
    if (isOverdue) overdue.value = overdue.peek() - 1;
    isOverdue = false;
  };
  return { signal: cancelled ? AbortSignal.any([cancelled, limit.signal]) : limit.signal, stop };
}

/** What the session and the page add: the token, and what they want to know about errors and warnings. */
const hooks = {
  token: () => '',
  worked: () => {},
  /** @param {ApiError} _error */
  failed: (_error) => {},
  /** @param {string} _text */
  warned: (_text) => {},
  /** @type {(call: Call, options: Options, wrapping: { token: string, accessor: string }) => void} */
  held: () => {},
  /** The answer to the same request, if that is held already. @type {(call: Call, options: Options) => Promise<Answer> | null} */
  resume: () => null,
};

/** @param {Partial<typeof hooks>} added */
export const connect = (added) => Object.assign(hooks, added);

/**
 * @param {string} method GET, LIST, POST, PUT, PATCH or DELETE
 * @param {string} path below `/v1/`, not encoded
 * @param {Options} [options]
 * @returns {Promise<Answer>}
 */
export async function request(method, path, options = {}) {
  // Names come from links, in which `..%2F` survives.
  if (hasDotSegment(path)) throw new DotSegmentError(path);
  const query = Object.entries(options.query ?? {})
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => /** @type {[string, string]} */ ([name, String(value)]));
  /** @type {Call} */
  const call = { method, path, query, fields: Object.keys(options.body ?? {}), wrapTTL: options.wrapTTL };
  if (!options.quiet) calls.value = [...calls.peek(), call].slice(-20);
  const resumed = !options.isNew && hooks.resume(call, options);
  if (resumed) return resumed;
  const token = options.token ?? hooks.token();
  /** @type {Record<string, string>} */
  const headers = { 'X-Vault-Request': 'true' };
  if (token) headers['X-Vault-Token'] = token;
  const within = options.namespace ?? namespace;
  // A header takes one character for each byte.
  if (within) headers['X-Vault-Namespace'] = String.fromCharCode(...new TextEncoder().encode(within));
  if (options.isUntrusted) headers['X-Coffer-Untrusted-Path'] = 'true';
  if (options.isCreateOnly) headers['If-None-Match'] = '*';
  if (options.wrapTTL) headers['X-Vault-Wrap-TTL'] = options.wrapTTL;
  if (options.body !== undefined) {
    headers['Content-Type'] = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  }
  const address = addressOf(path, method === 'LIST' ? [...query, ['list', 'true']] : query);
  /** @type {any} */
  let body = null;
  let status = 0;
  let requestId = '';
  let field = '';
  let code = '';
  const waiting = watch(options.signal);
  // Only the server can tell a slow upload from a broken one.
  if (options.file) waiting.stop();
  try {
    const response = await fetch(address, {
      method: method === 'LIST' ? 'GET' : method,
      headers,
      cache: 'no-store',
      credentials: 'omit',
      body: options.body === undefined ? options.file : JSON.stringify(options.body),
      signal: waiting.signal,
    });
    status = response.status;
    requestId = response.headers.get('X-Vault-Request-Id') ?? '';
    field = response.headers.get('X-Coffer-Field') ?? '';
    code = response.headers.get('X-Coffer-Error') ?? '';
    // Browsers join the values of several such headers with commas.
    const warning = response.headers.get('X-Coffer-Warning');
    if (warning) hooks.warned(warning);
    if (options.isFile && response.ok) {
      // A large file takes as long as it takes.
      waiting.stop();
      body = { data: await response.blob() };
    } else {
      const text = await response.text();
      body = text ? (options.isSecret ? parse : parseAnswer)(text) : null;
    }
  } catch (error) {
    if (options.signal?.aborted) throw error;
    // A success whose content broke off is no answer.
    if (status < 300) status = 0;
  } finally {
    waiting.stop();
  }
  const hasWorked = status >= 200 && status < 300;
  const error = new ApiError(status, body?.errors ?? [], call, body, requestId);
  error.field = field;
  error.code = code;
  if (options.token === undefined) hasWorked ? hooks.worked() : hooks.failed(error);
  if (body?.wrap_info?.approval_id) {
    hooks.held(call, options, body.wrap_info);
    throw new HeldError(body.wrap_info.accessor);
  }
  if (hasWorked && options.body !== undefined && !options.quiet && !options.showsWarnings) {
    for (const warning of new Set(body?.warnings)) hooks.warned(warning);
  }
  if (hasWorked || options.accept?.includes(status)) {
    return {
      status,
      data: body?.data ?? null,
      auth: body?.auth ?? null,
      wrap_info: body?.wrap_info ?? null,
      warnings: [...new Set(body?.warnings)],
      requestId: body?.request_id ?? requestId,
      body,
    };
  }
  if (status === 403) refusals.value += 1;
  throw error;
}

/** @param {string} path @param {Call['query']} query */
function addressOf(path, query) {
  const fields = query.map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
  return `/v1/${encodePath(path)}${fields.length ? `?${fields.join('&')}` : ''}`;
}

/** @param {string} path @param {Options} [options] */
export const read = (path, options) => request('GET', path, options);
/** @param {string} path @param {any} [body] @param {Options} [options] */
export const write = (path, body = {}, options = {}) => request('POST', path, { ...options, body });
/**
 * Writes a new object, and never replaces one.
 * @param {string} path
 * @param {any} body
 * @param {Options & { taken?: Error }} [options] `taken` is thrown if the object exists
 */
export const create = (path, body, { taken, ...options } = {}) =>
  write(path, body, { ...options, isCreateOnly: true }).catch((error) => {
    throw error instanceof ApiError && error.isTaken ? (taken ?? error) : error;
  });
/** @param {string} path @param {Options} [options] */
export const remove = (path, options) => request('DELETE', path, options);

/**
 * The names below a path; an empty list if there are none.
 * @param {string} path
 * @param {Options} [options]
 * @returns {Promise<string[]>}
 */
export async function list(path, options) {
  const answer = await request('LIST', path, { accept: [404], ...options });
  return answer.data?.keys ?? [];
}

/**
 * A request as text for the terminal. Values of fields are left out.
 * @param {Call} call
 * @returns {{ request: string, command: string }}
 */
export function describe({ method, path, query, fields, wrapTTL }) {
  // `coffer list` takes no parameters.
  if (method === 'LIST' && query.length)
    return describe({ method: 'GET', path, query: [...query, ['list', 'true']], fields });
  const verb = { GET: 'read', LIST: 'list', DELETE: 'delete', PATCH: 'patch' }[method] ?? 'write';
  const words = [
    'coffer',
    verb,
    ...(namespace ? [`-namespace=${quoted(namespace)}`] : []),
    ...(wrapTTL ? [`-wrap-ttl=${wrapTTL}`] : []),
    quoted(path),
    ...query.map(([name, value]) => `${name}=${quoted(value)}`),
    ...fields.map((name) => `${quoted(name)}=…`),
  ];
  return { request: `${method} ${addressOf(namespace + path, query)}`, command: words.join(' ') };
}

/** One word for a shell. @param {string} word */
export const quoted = (word) => (/^[\w./:@%+-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`);

/** To put in front of a command. Empty at the root. */
export const namespaceVariable = namespace && `VAULT_NAMESPACE=${quoted(namespace)} `;
