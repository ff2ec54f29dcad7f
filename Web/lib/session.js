// Who is logged in. Only this module holds the token.

import { connect, read, request, write } from './api.js';
import { namespacePath } from './paths.js';
import { signal } from './signals.js';

/**
 * @typedef {object} Person
 * @property {string} name
 * @property {string} accessor
 * @property {string} namespace that has issued the token
 * @property {string} entity
 * @property {string[]} policies
 * @property {number | null} expires in milliseconds since 1970; null for a token without an end
 * @property {number} since when the person logged in on this page; 0 for a session that continues after a reload
 * @property {boolean} isIssued A login issued the token, so logging out revokes it.
 */

/**
 * @typedef {{ kind: 'wanted' } | { kind: 'ended', token: string } | { kind: 'offered', token: string, who: Person }}
 *   TabMessage
 */

let token = '';
let isRenewable = false;
let period = 0;
let lastUse = 0;
/** @type {ReturnType<typeof setTimeout> | undefined} */
let timer;

/** Reaches the other tabs, and stores nothing. @type {BroadcastChannel | undefined} */
let tabs;
/** Tokens of other tabs whose lookup is under way. @type {Set<string>} */
const offers = new Set();

export const person = signal(/** @type {Person | null} */ (null));
/** The token has ended while somebody used the page. A dialog then logs in again over it. */
export const isExpired = signal(false);
/** The server is sealed or not initialised. */
export const isSealed = signal(false);

export const cluster = signal('');

const STORED = 'coffer.token';
/** Present if a login issued the stored token. */
const ISSUED = 'coffer.issued';
/** Whether the person wants the session in all tabs and after a reload. It outlasts the visit to a provider. */
const KEEP = 'coffer.keep';

connect({
  token: () => {
    lastUse = Date.now();
    return token;
  },
  worked: () => {
    isSealed.value = false;
  },
  failed: (error) => {
    if (error.isSealed) isSealed.value = true;
    if (error.isInvalidToken && token) isExpired.value = true;
  },
});

/** Finds out whether the server can be used, and what it is called. Returns whether it has answered. */
export async function checkServer() {
  const { body } = await read('sys/seal-status', { token: '', namespace: '', quiet: true }).catch(() => ({
    body: null,
  }));
  if (!body) return false;
  isSealed.value = body.sealed || !body.initialized;
  // A name that the server made up tells people nothing.
  if (body.cluster_name && !/^vault-cluster-[\da-f]{8}$/.test(body.cluster_name)) cluster.value = body.cluster_name;
  return true;
}

/**
 * The same text for all tokens of one person.
 * @param {Person | null} who
 */
export const identify = (who) => (who ? who.entity || [who.namespace, who.name, ...who.policies].join(' ') : '');

/**
 * Begins a session with what a login returned.
 * @param {any} auth
 * @param {string} [namespace] of the login
 */
export async function begin(auth, namespace = '') {
  await use(auth.client_token, true, {
    name: auth.display_name ?? '',
    namespace,
    accessor: auth.accessor,
    entity: auth.entity_id,
    policies: auth.policies ?? [],
    ttl: auth.lease_duration,
    renewable: auth.renewable,
  });
}

/** Begins a session with a token that somebody pasted. @param {string} pasted */
export const beginWithToken = (pasted) => use(pasted.trim(), false);

/** Whether the next session outlasts a reload, and other tabs get it. @param {boolean} isWanted */
export function keep(isWanted) {
  if (isWanted) sessionStorage.setItem(KEEP, 'yes');
  else for (const name of [STORED, KEEP]) sessionStorage.removeItem(name);
}

/** Whether the person wants this session to outlast a reload. */
export const isLasting = () => sessionStorage.getItem(KEEP) === 'yes';

/** Leaves the token for the next document. That one takes it out again, unless the session is lasting. */
export function carryOver(isIssued = person.peek()?.isIssued ?? false) {
  if (!token) return;
  if (!isLasting()) sessionStorage.setItem(KEEP, 'no');
  sessionStorage.setItem(STORED, token);
  if (isIssued) sessionStorage.setItem(ISSUED, 'yes');
  else sessionStorage.removeItem(ISSUED);
}

/**
 * The single-use token that `coffer kubernetes login -ui` has left in a cookie. Under any other name than the loopback
 * address, another host of the domain could have set it.
 */
const handedOver = () =>
  location.hostname === '127.0.0.1' && /(?:^|; )coffer\.handover=([^;]+)/.exec(document.cookie)?.[1];

/** Whether there is a session to restore. */
export const isKept = () => Boolean(sessionStorage.getItem(STORED) || handedOver());

/**
 * Continues a session of the command line, or one that was to last until the tab is closed.
 * @param {string} [path] to read while the token is looked up. The result is its answer, if both have worked.
 */
export async function restore(path) {
  const wrapped = handedOver();
  if (wrapped) {
    document.cookie = 'coffer.handover=; Path=/ui/; Max-Age=0';
    const answer = await write('sys/wrapping/unwrap', {}, { token: wrapped, quiet: true }).catch(() => null);
    // The command has issued the token, and revokes it.
    forget();
    if (answer?.data?.token) sessionStorage.setItem(STORED, answer.data.token);
  }
  const stored = sessionStorage.getItem(STORED);
  if (!stored || person.peek()) return null;
  keep(sessionStorage.getItem(KEEP) !== 'no');
  const answer = path ? read(path, { token: stored, quiet: true }).catch(() => null) : null;
  await use(stored, Boolean(sessionStorage.getItem(ISSUED)), undefined, 0).catch((error) => {
    // A server that is sealed or does not answer says nothing about the token.
    if (error.status === 403) forget();
  });
  return token === stored ? answer : null;
}

/** @param {string} next */
const lookUp = (next) => read('auth/token/lookup-self', { token: next, namespace: '', quiet: true });

/**
 * @param {string} next
 * @param {boolean} isIssued
 * @param {any} [known] what a login said, for tokens that may not look themselves up
 * @param {number} [since]
 */
async function use(next, isIssued, known, since = Date.now()) {
  const self = await lookUp(next).catch((error) => {
    if (!known) throw error;
    return null;
  });
  enter(next, self, { isIssued, known, since });
}

/**
 * @param {string} next
 * @param {import('./api.js').Answer | null} self its lookup
 * @param {{ isIssued: boolean, known?: Parameters<typeof use>[2], since: number }} origin
 */
function enter(next, self, { isIssued, known, since }) {
  const data = self?.data;
  token = next;
  if (isLasting()) carryOver(isIssued);
  period = known?.ttl ?? data?.creation_ttl ?? 0;
  isRenewable = data?.renewable ?? known?.renewable ?? false;
  const ttl = data?.ttl ?? known?.ttl ?? 0;
  const expires = ttl ? Date.now() + ttl * 1000 : null;
  const policies = [...new Set([...(data?.policies ?? known?.policies ?? []), ...(data?.identity_policies ?? [])])];
  schedule(expires);
  isExpired.value = false;
  person.value = {
    name: data?.meta?.username || data?.display_name || known?.name || '',
    namespace: namespacePath(data ? data.namespace_path : known?.namespace),
    accessor: data?.accessor ?? known?.accessor ?? '',
    entity: data?.entity_id ?? known?.entity ?? '',
    policies,
    expires,
    since,
    isIssued,
  };
  if (since) offer();
}

/** @param {TabMessage} message */
const tell = (message) => tabs?.postMessage(message);

function offer() {
  const who = person.peek();
  if (who && isLasting() && !isExpired.peek()) tell({ kind: 'offered', token, who });
}

/** Continues the session of another tab, if its token works. @param {string} next @param {boolean} isIssued */
async function adopt(next, isIssued) {
  if (offers.has(next)) return;
  offers.add(next);
  const before = token;
  const self = await lookUp(next).catch(() => null);
  // Meanwhile, that session may have ended, or another one may have begun here.
  if (!offers.delete(next) || !self || token !== before) return;
  keep(true);
  enter(next, self, { isIssued, since: 0 });
}

/**
 * Lets tabs share a login, its renewals and its end. A tab never changes from one person to another by itself.
 * @param {() => boolean} needsLogin whether the present page does
 * @param {() => boolean} [hasDraft] whether the page has to outlast a logout in another tab
 */
export function shareWithTabs(needsLogin, hasDraft) {
  tabs = new BroadcastChannel('coffer-session');
  tabs.onmessage = (/** @type {MessageEvent<TabMessage>} */ { data }) => {
    const own = person.peek();
    if (data.kind === 'wanted') return offer();
    if (data.kind === 'ended') {
      offers.delete(data.token);
      return data.token === token && forget(hasDraft?.());
    }
    if (own && data.token === token) {
      person.value = { ...own, expires: data.who.expires };
      return schedule(data.who.expires);
    }
    if (own ? !isExpired.peek() || identify(own) !== identify(data.who) : !needsLogin()) return;
    void adopt(data.token, data.who.isIssued);
  };
  if (!person.peek()) tell({ kind: 'wanted' });
}

/** @param {number | null} expires */
function schedule(expires) {
  clearTimeout(timer);
  if (expires === null) return;
  const left = expires - Date.now();
  if (left <= 0) {
    isExpired.value = true;
    return;
  }
  // Timers have 31 bits.
  timer = setTimeout(() => void renew(expires), Math.min(isRenewable && left > 20_000 ? left / 2 : left, 2 ** 30));
}

/** Renews the token if somebody used the page since the last time. @param {number} expires */
async function renew(expires) {
  const isUsed = Date.now() - lastUse < Math.max(period * 1000, 60_000);
  if (isRenewable && isUsed && expires > Date.now()) {
    const renewed = token;
    const options = { token, namespace: '', body: {}, quiet: true, accept: [400, 403] };
    const answer = await request('POST', 'auth/token/renew-self', options).catch(() => null);
    const who = person.peek();
    if (token !== renewed || !who) return;
    const ttl = answer?.auth?.lease_duration;
    if (ttl) {
      const next = Date.now() + ttl * 1000;
      person.value = { ...who, expires: next };
      // A token near its last end is not prolonged any more.
      if (next - expires < 1000) isRenewable = false;
      schedule(next);
      offer();
      return;
    }
    // A refusal is final. After an outage, the next try may work.
    if (answer) isRenewable = false;
  }
  schedule(expires);
}

/** Ends the session. @param {boolean} revoke */
export async function end(revoke) {
  const ended = token;
  tell({ kind: 'ended', token });
  forget();
  if (revoke) await write('auth/token/revoke-self', {}, { token: ended, namespace: '', quiet: true }).catch(() => {});
}

/** @param {boolean} [keepsPage] for the same person's next login */
export function forget(keepsPage = false) {
  clearTimeout(timer);
  token = '';
  for (const name of keepsPage ? [STORED, ISSUED] : [STORED, ISSUED, KEEP]) sessionStorage.removeItem(name);
  isExpired.value = keepsPage;
  if (!keepsPage) person.value = null;
}
