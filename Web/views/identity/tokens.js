// Who holds a token, and until when.

import { request, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { may } from '../../lib/rights.js';
import { go, refresh } from '../../lib/router.js';
import { person } from '../../lib/session.js';
import { signal } from '../../lib/signals.js';
import { confirm } from '../../parts/confirm.js';
import { button } from '../../parts/fields.js';
import { filterBox, fits } from '../../parts/filter.js';
import { objectList } from '../../parts/forms/object-list.js';
import { accessorToExplain } from '../../parts/handed-over.js';
import { listIfAllowed } from '../../parts/identity/directory.js';
import { nameOf } from '../../parts/identity/identity.js';
import { actionIfAllowed } from '../../parts/identity/row-actions.js';
import {
  createToken,
  expiryOf,
  metadataOf,
  policiesOf,
  renewToken,
  showToken,
} from '../../parts/identity/token-dialogs.js';
import { menu } from '../../parts/menu.js';
import { badges, page } from '../../parts/page.js';
import { empty, message } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { tabs } from '../../parts/tabs.js';
import { duration, time } from '../../parts/time.js';
import { toast } from '../../parts/toast.js';
import { identity } from '../../texts/identity.js';

/** @typedef {import('../../parts/identity/token-dialogs.js').Token} Token */
/**
 * @typedef {{ tokens: Token[], hidden: number, next: string, pages: number, people?: Map<string, string> }} Found
 *   `hidden` may not be looked up.
 */

export const path = 'access/tokens';

const t = identity.tokens;
export const title = () => t.title;

/** The server's pages that are loaded at a time. */
const STEP = 5;
/** @type {Found} */
const NOTHING = { tokens: [], hidden: 0, next: '', pages: 0 };

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({
  create: ['auth/token/create', 'update'],
  renew: ['auth/token/renew-accessor', 'update'],
  revoke: ['auth/token/revoke-accessor', 'update'],
  roles: ['auth/token/roles/', 'list'],
  explain: ['sys/policies/explain', 'sudo'],
});

/** @param {Found} before @param {number} count of pages @param {AbortSignal} [signal] @returns {Promise<Found>} */
async function extended(before, count, signal) {
  const query = { detailed: 'true', page: before.next || undefined };
  const { data } = await request('LIST', 'auth/token/accessors', { query, signal });
  const people =
    before.people ?? new Map((await listIfAllowed('identity/entity/id', signal))?.map((one) => [one.id, nameOf(one)]));
  /** @type {Token[]} */
  const added = Object.values(data.key_info).map((token) => ({ ...token, person: people.get(token.entity_id) }));
  const found = {
    tokens: [...before.tokens, ...added].sort((one, other) => other.creation_time - one.creation_time),
    hidden: before.hidden + data.keys.length - added.length,
    people,
    next: data.next,
    pages: before.pages + 1,
  };
  return found.next && count > 1 ? extended(found, count - 1, signal) : found;
}

/** @param {unknown} _place @param {AbortSignal} signal */
export const load = async (_place, signal) =>
  (await may('auth/token/accessors/', true, 'list')) ? extended(NOTHING, STEP, signal) : null;

/** @param {{ data: Found | null, can: Record<string, boolean> }} shown */
export function render({ data, can }) {
  const found = data && signal(data);
  const tokens = () => (found ? tokenList(found, can) : message('info', identity.people.forbidden));
  const create = async (/** @type {string | undefined} */ role = undefined) => (await createToken(role)) && refresh();
  const actions = (/** @type {string} */ role) =>
    actionIfAllowed(`auth/token/create/${role}`, t.useRole, role, () => create(role));
  const roles = () =>
    objectList({ path: 'auth/token/roles/', title: t.roles, about: t.aboutRoles, newLabel: t.newRole, actions });
  return page(
    {
      title: t.title,
      about: t.about,
      actions: [can.create && button(t.add, () => create(), { kind: 'primary', icon: icon('plus') })],
    },
    can.roles
      ? tabs(t.title, [
          { id: 'tokens', label: t.valid, content: tokens },
          { id: 'roles', label: t.roles, content: roles },
        ])
      : tokens(),
  );
}

/** @param {Token} token */
const wordsOf = (token) => [
  token.person,
  token.display_name,
  token.accessor,
  token.path,
  token.entity_id,
  ...policiesOf(token),
  ...metadataOf(token),
];

/** @param {Token} token */
const isMine = ({ accessor }) => accessor === person.peek()?.accessor;

/** @param {import('../../lib/signals.js').Signal<Found>} found @param {Record<string, boolean>} can */
function tokenList(found, can) {
  const filter = signal('');
  const more = async () => (found.value = await extended(found.peek(), STEP));
  const reload = async () => (found.value = await extended(NOTHING, Math.max(STEP, found.peek().pages)));
  const name = (/** @type {Token} */ token) =>
    h(
      'span',
      { class: 'row' },
      button(token.person || token.display_name || t.unnamed, () => void showToken(token), { kind: 'link' }),
      // Only a token that somebody has created has a name of its own.
      token.person && token.path.startsWith('auth/token/') && h('span', { class: 'muted' }, token.display_name),
      isMine(token) && h('span', { class: 'badge good' }, t.yours),
    );
  return h(
    'div',
    { class: 'stack tight' },
    h(
      'div',
      { class: 'toolbar' },
      filterBox(filter, t.filter),
      h('span', { class: 'muted' }, () => t.count(found.value.tokens.length)),
    ),
    () => found.value.next && message('warning', t.cut, ' ', button(t.more, more, { kind: 'link' })),
    () => found.value.hidden > 0 && message('warning', t.hidden(found.value.hidden)),
    table({
      rows: () => found.value.tokens.filter((token) => fits(filter.value, wordsOf(token))),
      empty: empty({ icon: 'key', title: t.noMatch }),
      columns: [
        { label: identity.people.name, sort: (token) => token.person ?? token.display_name, content: name },
        { label: t.policies, content: (token) => badges(policiesOf(token)) },
        { label: t.path, sort: (token) => token.path, content: (token) => h('code', { class: 'muted' }, token.path) },
        {
          label: identity.people.created,
          sort: (token) => token.creation_time,
          content: (token) => time(token.creation_time * 1000),
        },
        { label: t.ends, sort: (token) => token.expire_time ?? '9999', content: expiryOf },
        { label: identity.people.actions, isActions: true, content: (token) => tokenMenu(token, can, reload) },
      ],
    }),
  );
}

/** @param {Token} token @param {Record<string, boolean>} can @param {() => Promise<unknown>} reload */
function tokenMenu(token, can, reload) {
  const name = token.person || token.display_name || t.unnamed;
  const revoke = async () => {
    if (!(await confirm({ title: t.revokeTitle, text: t.revokeHint(name), action: t.revoke }))) return;
    await write('auth/token/revoke-accessor', { accessor: token.accessor });
    // Its children are gone, too.
    await reload();
    toast(t.revoked(name));
  };
  const renew = async () => {
    const seconds = await renewToken(token);
    if (seconds === undefined) return;
    await reload();
    toast(t.renewed(duration(seconds)));
  };
  const explain = () => {
    accessorToExplain.value = token.accessor;
    return go(href('access/map', { explain: '' }));
  };
  return menu({
    name: `${identity.people.actions}: ${name}`,
    kind: 'quiet',
    items: () => [
      { label: t.details, icon: 'info', action: () => showToken(token) },
      can.renew && token.renewable && !isMine(token) && { label: t.renew, icon: 'reload', action: renew },
      can.explain && { label: t.explain, icon: 'search', action: explain },
      can.revoke && !isMine(token) && { label: t.revoke, icon: 'trash', kind: 'danger', action: revoke },
    ],
  });
}
