// The latest requests in the audit log, and which part of the log the server has searched.

import { write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href, namespace } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { choiceInAddress } from '../../lib/router.js';
import { computed, onEnd, signal, untracked } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { inventories } from '../../texts/inventories.js';
import { copyButton } from '../clipboard.js';
import { button, capitalised, check, linkButton, select } from '../fields.js';
import { filterBox } from '../filter.js';
import { mounts } from '../mounts/mounts.js';
import { empty, failure, message } from '../states.js';
import { table } from '../table.js';
import { exactTime } from '../time.js';
import { claimedUser, sentences } from './activity.js';
import { stateBadge, timeColumn } from './inventory-table.js';
import { claimedSubject, roleLink } from './refused-login.js';

/**
 * @typedef {Record<'time' | 'request_id' | 'operation' | 'path' | 'person' | 'entity_id' | 'remote_address'
 *   | 'kind' | 'object_name', string> & { denied: boolean, failed: boolean, version: number | null,
 *   outcome: 'done' | keyof typeof STATES, explained: boolean, begins_login: boolean,
 *   login: import('./refused-login.js').RefusedLogin | null,
 *   changes: import('./identity-changes.js').IdentityChanges | DecidedRequest | null }} Entry
 * @typedef {{ object: 'request', requester: string, request_path: string }} DecidedRequest
 * @typedef {import('../mounts/mounts.js').Mount} Mount
 */
/**
 * @typedef {{ entries: Entry[], node: string, device: string, devices: string[], since: string | null, next: string,
 *   filtered: boolean, skipped_lines: number, other_nodes: string[], unreadable_files: string[] }} Found
 */
/** @typedef {{ paths?: string[], about?: string[] }} Subject As `sys/audit-entries` takes them. */
/** @typedef {{ people: boolean, devices: boolean, refusals: boolean }} Links The pages that the person may open. */
/** @typedef {() => import('../../lib/dom.js').Child} Substitute Draws the refusals that an audit log cannot show. */

const t = inventories.audit;
const PATH = 'sys/audit-entries';
const PAGE_ENTRIES = 50;
/** The server searches for about a second each time. After so many requests, the person decides whether to go on. */
const MOST_REQUESTS = 30;
const STATES = /** @type {const} */ ({
  refused: 'refused',
  failed: 'failed',
  not_found: 'absent',
  waiting: 'pending',
  begun: 'begun',
});

/** @param {Subject} [subject] @param {Substitute} [substitute] */
export function auditEntries(subject = {}, substitute) {
  const content = signal(/** @type {() => import('../../lib/dom.js').Child} */ (() => null));
  /** @returns {Promise<unknown>} */
  const start = () =>
    Promise.all([
      mounts(),
      rights({
        sudo: [PATH, 'sudo'],
        search: [PATH, 'update'],
        people: ['identity/entity/id/*', 'read'],
        devices: ['sys/audit', 'sudo'],
        refusals: ['sys/policies/explain/', 'sudo'],
      }),
    ]).then(
      ([engines, can]) =>
        (content.value = () =>
          can.sudo && can.search
            ? searchable(subject, can, engines, substitute)
            : [message('info', namespace ? t.onlyInRoot : t.forbidden), substitute?.()]),
      (error) => (content.value = () => failure(error, start)),
    );
  void start();
  return h('div', { class: 'stack' }, () => untracked(content.value));
}

/** @param {Subject} subject @param {Links} can @param {Mount[]} engines @param {Substitute} [substitute] */
function searchable({ paths, about }, can, engines, substitute) {
  const typed = signal('');
  const found = signal(/** @type {Found | null} */ (null));
  const problem = signal(/** @type {unknown} */ (null));
  const isSearching = signal(false);
  const show = choiceInAddress('show', ['', 'refusals']);
  const choices = { onlyRefusals: show.peek() === 'refusals', showsReads: false, device: '' };
  let running = new AbortController();
  let timer = 0;
  const stop = () => {
    clearTimeout(timer);
    running.abort();
  };
  onEnd(stop);
  /** What `found` answers. Older entries have to answer the same. */
  let question = {};

  /** @param {object} body @param {Found} [newer] */
  async function ask(body, newer) {
    running.abort();
    const { signal } = (running = new AbortController());
    try {
      const wanted = (newer?.entries.length ?? 0) + PAGE_ENTRIES;
      isSearching.value = true;
      for (let count = 0; count < MOST_REQUESTS; count += 1) {
        const limit = wanted - (newer?.entries.length ?? 0);
        /** @type {Found} */
        const data = (await write(PATH, { ...body, limit, after: newer?.next }, { signal })).data;
        question = body;
        found.value = newer = newer ? joined(newer, data) : data;
        problem.value = null;
        if (!newer.next || newer.entries.length >= wanted) break;
      }
    } catch (error) {
      if (!signal.aborted) problem.value = error;
    }
    if (!signal.aborted) isSearching.value = false;
  }
  const search = (/** @type {Partial<typeof choices>} */ changes = {}) => {
    const { onlyRefusals, showsReads, device } = Object.assign(choices, changes);
    show.value = onlyRefusals ? 'refusals' : '';
    return ask({
      paths,
      about,
      search: typed.peek(),
      show: onlyRefusals ? 'refusals' : showsReads ? 'requests' : 'changes',
      device,
    });
  };
  const toggle = (/** @type {string} */ label, /** @type {'onlyRefusals' | 'showsReads'} */ name) =>
    check(label, { checked: choices[name], onchange: () => search({ [name]: !choices[name] }) });
  const box = filterBox(typed, t.search);
  box.addEventListener('input', () => {
    stop();
    timer = setTimeout(search, 300);
  });
  const deviceCount = computed(() => found.value?.devices.length ?? -1);
  const devices = () =>
    select(found.peek()?.devices.map((name) => [name, name]) ?? [], {
      'aria-label': t.device,
      value: found.peek()?.device,
      onchange: (/** @type {{ target: HTMLSelectElement }} */ { target }) => search({ device: target.value }),
    });
  // A log that fails, or that leaves out requests, must not hide refusals that the server remembers.
  const lacksRefusals = computed(
    () => deviceCount.value === 0 || Boolean(problem.value) || (show.value === 'refusals' && found.value?.filtered),
  );
  void search();
  return h(
    'div',
    { class: 'stack inventory activity' },
    () => deviceCount.value === 0 && withoutDevice(can, substitute !== undefined),
    h(
      'div',
      { class: 'toolbar', hidden: () => deviceCount.value < 1 },
      box,
      () => deviceCount.value > 1 && devices(),
      toggle(t.showReads, 'showsReads'),
      toggle(t.onlyRefusals, 'onlyRefusals'),
      button(inventories.reload, () => search()),
    ),
    () => problem.value && failure(problem.value, () => search()),
    h(
      'div',
      { class: 'stack', hidden: () => deviceCount.value < 1 || Boolean(problem.value) },
      h('p', { class: 'small muted', role: 'status' }, () => found.value && coverage(found.value, isSearching.value)),
      table({
        rows: () => found.value?.entries ?? [],
        empty: h('div', null, () => empty({ icon: 'search', title: isSearching.value ? t.searching : t.none })),
        columns: columns(can, engines),
      }),
      h(
        'div',
        { hidden: () => !found.value?.next || isSearching.value },
        button(t.older, () => ask(question, found.peek() ?? undefined)),
      ),
    ),
    () => lacksRefusals.value && substitute && untracked(substitute),
  );
}

/** @param {Links} can @param {boolean} isBrief Something else follows. */
function withoutDevice(can, isBrief) {
  const action = can.devices && linkButton(t.toDevices, href('operations/audit'), { kind: 'primary' });
  if (!isBrief) return empty({ icon: 'file', title: t.noDevice, text: t.noDeviceHint, action });
  const text = h('div', null, h('b', null, t.noDevice), h('div', null, t.noDeviceHint));
  return message('info', h('div', { class: 'row spread' }, text, action));
}

/** The path of an entry begins with its namespace. @param {Entry} entry */
function loginDetails({ login, path }) {
  if (!login) return null;
  const within = path.slice(0, Math.max(0, path.indexOf(`auth/${login.mount}`)));
  const parts = [capitalised(login.reason), roleLink(login, within), claimedSubject(login)].filter(Boolean);
  return h(
    'div',
    { class: 'small muted' },
    parts.map((part, index) => [index > 0 && ' · ', part]),
  );
}

/** @param {Found} newer @param {Found} older @returns {Found} */
const joined = (newer, older) => ({
  ...older,
  entries: [...newer.entries, ...older.entries],
  since: older.since ?? newer.since,
  unreadable_files: [...new Set([...newer.unreadable_files, ...older.unreadable_files])],
  skipped_lines: newer.skipped_lines + older.skipped_lines,
});

/** @param {Found} found @param {boolean} isSearching */
const coverage = ({ device, node, since, next, filtered, skipped_lines: skipped, ...gaps }, isSearching) =>
  [
    t.source(device, node),
    since && (next ? t.since : t.complete)(exactTime(since)),
    isSearching && t.searching,
    gaps.other_nodes.length > 0 && t.otherNodes(gaps.other_nodes),
    gaps.unreadable_files?.length > 0 && t.unreadable(gaps.unreadable_files),
    filtered && t.filtered,
    skipped && t.skipped(skipped),
  ]
    .filter(Boolean)
    .join(' ');

/** @param {Links} can @param {Mount[]} engines @returns {import('../table.js').Column<Entry>[]} */
function columns(can, engines) {
  const sentence = sentences(engines);
  const who = (/** @type {Entry} */ entry) => {
    const { person: name, entity_id: id } = entry;
    if (id && can.people) return h('a', { href: href(`access/people/${id}`) }, name || id);
    const claimed = entry.outcome !== 'done' && claimedUser(entry);
    return claimed ? t.claimed(claimed) : t.caller(name);
  };
  return [
    {
      label: t.what,
      content: (entry) =>
        h(
          'span',
          { class: 'sentence', title: `${entry.operation} ${entry.path}` },
          who(entry),
          ' ',
          sentence(entry),
          entry.outcome !== 'done' && [' ', stateBadge(STATES[entry.outcome])],
          entry.explained &&
            can.refusals && [' ', h('a', { href: href(`inventory/audit/${entry.request_id}`) }, texts.errors.why)],
          loginDetails(entry),
        ),
    },
    timeColumn(t.time, (entry) => entry.time),
    { label: t.address, content: (entry) => h('span', { class: 'muted' }, entry.remote_address) },
    {
      label: inventories.actions,
      isActions: true,
      content: (entry) => copyButton(() => entry.request_id, t.requestId),
    },
  ];
}
