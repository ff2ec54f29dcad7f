// One login method with its users, roles or groups.

import { list, read, remove, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { refresh } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { authMethods, COLLECTIONS } from '../../parts/mounts/auth-methods.js';
import { command } from '../../parts/command.js';
import { confirm, openDialog } from '../../parts/dialog.js';
import { button, field, form } from '../../parts/fields.js';
import { filterBox, fits } from '../../parts/filter.js';
import { facts, page, section } from '../../parts/page.js';
import { empty, failure } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { duration } from '../../parts/time.js';
import { toast } from '../../parts/toast.js';
import { texts } from '../../texts.js';
import { setup } from '../../texts/setup.js';

/** @typedef {import('../../parts/mounts/auth-methods.js').Method} Method */
/** @typedef {{ name: string, names: string[], error?: unknown }} Collection */

export const path = 'access/logins/**/';

const t = setup.logins;
/** @param {import('../../lib/paths.js').Place} place */
export const title = ({ rest }) => rest.slice(0, -1);

/** @param {import('../../lib/paths.js').Place} place @returns {import('../../lib/rights.js').Needs} */
export const needs = ({ rest }) => ({
  addUser: [`auth/${rest}users/new`, 'create', 'update'],
  ...Object.fromEntries(
    [...new Set(Object.values(COLLECTIONS).flat())].map((name) => [name, [`auth/${rest}${name}/name`, 'delete']]),
  ),
});

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export async function load({ rest }, signal) {
  const method = (await authMethods(signal)).find(({ path }) => path === rest);
  const collections = await Promise.all(
    (COLLECTIONS[method?.type ?? ''] ?? []).map((name) =>
      list(`auth/${rest}${name}`, { signal }).then(
        (names) => ({ name, names }),
        (error) => ({ name, names: [], error }),
      ),
    ),
  );
  return { method, collections };
}

/** @param {{ data: { method?: Method, collections: Collection[] }, can: Record<string, boolean> }} shown */
export function render({ data: { method, collections }, can }) {
  if (!method) return h('div', { class: 'page' }, empty({ icon: 'search', isPage: true, title: texts.errors.absent }));
  const { path, type, description, accessor, config } = method;
  const lifetime = (/** @type {number} */ value) => (value ? duration(value) : t.fromServer);
  return page(
    {
      title: path.slice(0, -1),
      above: [[t.title, 'access/logins']],
      about: [t.types[type] ?? type, description].filter(Boolean).join(' · '),
      actions: [
        type === 'userpass' &&
          can.addUser &&
          button(t.addUser, () => void addUser(path), { kind: 'primary', icon: icon('plus') }),
      ],
    },
    ...collections.map((collection) => drawCollection(method, collection, can[collection.name])),
    facts([
      [t.accessor, h('code', null, accessor)],
      [t.lifetime, lifetime(config.default_lease_ttl)],
      [t.longest, lifetime(config.max_lease_ttl)],
    ]),
  );
}

/** @param {Method} method @param {Collection} collection @param {boolean} canDelete */
function drawCollection({ path }, { name: collection, names, error }, canDelete) {
  const label = t.collections[collection];
  if (error) return section(label, failure(error, refresh));
  const filter = signal('');
  const example = `coffer write auth/${path}${collection}/NAME token_policies=default`;
  return section(
    label,
    names.length > 10 && filterBox(filter, t.filter(label)),
    table({
      rows: () => names.filter((name) => fits(filter.value, [name])),
      empty: names.length
        ? empty({ icon: 'search', title: t.noMatch })
        : empty({
            icon: 'person',
            title: t.empty(label),
            text: t.emptyHint,
            action: command(example, t.command),
          }),
      columns: [
        {
          label: t.name,
          sort: (name) => name,
          content: (name) => h('a', { href: href(`access/logins/${path}${collection}/${name}`) }, name),
        },
        {
          label: t.delete,
          isActions: true,
          content: (name) =>
            canDelete &&
            button(null, () => discard(`auth/${path}${collection}/${name}`, name), {
              kind: 'quiet',
              icon: icon('trash'),
              name: t.deleteTitle(name),
            }),
        },
      ],
    }),
  );
}

/** @param {string} path @param {string} name */
async function discard(path, name) {
  if (!(await confirm({ title: t.deleteTitle(name), text: t.deleteHint, action: t.delete }))) return;
  await remove(path);
  refresh();
  toast(t.deleted(name));
}

/** @param {string} path */
const addUser = (path) =>
  openDialog(t.addUser, (close) =>
    form(
      {
        label: t.add,
        more: button(texts.cancel, () => close()),
        submit: async ({ name, password, policies }) => {
          if (!name.trim() || !password) throw new Error(t.needsBoth);
          const user = `auth/${path}users/${name.trim()}`;
          if ((await read(user, { accept: [403, 404] })).data) throw new Error(t.userExists);
          await write(user, { password, token_policies: policies });
          close();
          refresh();
          toast(t.added(name.trim()));
        },
      },
      field(t.username, { name: 'name', autofocus: true }),
      field(t.password, { name: 'password', type: 'password', autocomplete: 'new-password' }),
      field(t.policies, { name: 'policies', hint: t.policiesHint }),
    ),
  );
