// What this person may do. Pages draw only actions that the server would accept.

import { read, refusals, write } from './api.js';
import { namespace } from './paths.js';
import { person } from './session.js';
import { effect } from './signals.js';

/**
 * A name for each action, with its path and one of the capabilities that allow it.
 * @typedef {Record<string, [path: string, ...capabilities: string[]]>} Needs
 */

const LIFETIME = 60_000;
/** @type {Map<string, { time: number, capabilities: Promise<string[]> }>} */
const known = new Map();

/** After a refusal, a login or a change of a policy. */
export const forgetRights = () => known.clear();

/** Only the person matters here, not the renewal of the token. */
let accessor = '';
effect(() => {
  const next = person.value?.accessor ?? '';
  if (next !== accessor) forgetRights();
  accessor = next;
});
effect(() => {
  if (refusals.value) forgetRights();
});

/** The request that is about to leave. @type {{ paths: string[], answer: Promise<Record<string, string[]>> } | null} */
let next = null;

/** The server keeps all other routes of `sys/` to the root, whatever policies say. */
const IN_EVERY_NAMESPACE =
  `access auth capabilities config/control-group control-group events internal/specs internal/ui
  leases locked-users mfa mounts namespaces policies remount tools wrapping`.split(/\s+/);

/** @param {string} path */
const isRootOnly = (path) =>
  path.startsWith('sys/') && !IN_EVERY_NAMESPACE.some((one) => path.startsWith(`sys/${one}`));

/** Frame, tree and view ask at the same moment, and share one request. @param {string} path */
async function ask(path) {
  const home = person.peek()?.namespace ?? '';
  if (!namespace.startsWith(home) || (namespace && isRootOnly(path))) return [];
  // The policy `default` allows the question only in the token's own namespace.
  const asked = namespace.slice(home.length) + path;
  if (!next) {
    /** @type {string[]} */
    const paths = [];
    const answer = new Promise((resolve) => setTimeout(resolve)).then(async () => {
      next = null;
      return (await write('sys/capabilities-self', { paths }, { namespace: home, quiet: true, accept: [400, 403] }))
        .data;
    });
    next = { paths, answer };
  }
  next.paths.push(asked);
  const all = await next.answer.catch((error) => {
    known.delete(path);
    throw error;
  });
  if (!all) known.delete(path);
  return all?.[asked] ?? [];
}

/**
 * The server trims the paths of the question, but not the names of secrets. A longer name has the same rules, unless
 * one names the path exactly.
 * @param {string} path ends with white space
 * @returns {Promise<string[]>}
 */
async function askPadded(path) {
  const [{ data }, general] = await Promise.all([
    read('sys/internal/ui/resultant-acl', { quiet: true, accept: [403] }),
    ask(`${path}~`),
  ]).catch((error) => {
    known.delete(path);
    throw error;
  });
  return data?.exact_paths?.[path]?.capabilities ?? general;
}

/**
 * Fails if the server does not answer: that is not the same as having no rights.
 * @template {Needs} N
 * @param {N} needs
 * @returns {Promise<{ [K in keyof N]: boolean }>}
 */
export async function rights(needs) {
  const now = Date.now();
  for (const [path] of Object.values(needs)) {
    if (path && !((known.get(path)?.time ?? 0) > now - LIFETIME))
      known.set(path, { time: now, capabilities: /[\s\x85]$/.test(path) ? askPadded(path) : ask(path) });
  }
  const results = await Promise.all(
    Object.entries(needs).map(async ([name, [path, ...wanted]]) => {
      const has = (await known.get(path)?.capabilities) ?? [];
      return [name, has.includes('root') || wanted.some((capability) => has.includes(capability))];
    }),
  );
  return Object.fromEntries(results);
}

/** @param {string} path @param {boolean | undefined} isSudo @param {...string} capabilities one is enough */
export async function may(path, isSudo, ...capabilities) {
  const can = await rights({ act: [path, ...capabilities], sudo: [path, 'sudo'] });
  return can.act && (can.sudo || !isSudo);
}

/**
 * @template T
 * @param {string} path
 * @param {AbortSignal} [signal]
 * @returns {Promise<T | null>} null if it is absent, too
 */
export const readIfAllowed = async (path, signal) =>
  (await may(path, false, 'read')) ? (await read(path, { signal, accept: [404] })).data : null;
