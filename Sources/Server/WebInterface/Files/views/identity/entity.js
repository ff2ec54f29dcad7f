// One entity: how it logs in, and what it may do.

import { read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { forgetRights } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { changesOf } from '../../parts/changes.js';
import { openDialog } from '../../parts/dialog.js';
import { button, field, form } from '../../parts/fields.js';
import { nameOf, namesIn } from '../../parts/identity/identity.js';
import { badges, facts, page, section } from '../../parts/page.js';
import { empty, message } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { time } from '../../parts/time.js';
import { toast } from '../../parts/toast.js';
import { texts } from '../../texts.js';
import { identity } from '../../texts/identity.js';

export const path = 'access/people/:id';

const t = identity.people;
export const title = () => t.title;

/** @param {import('../../lib/paths.js').Place} place @returns {import('../../lib/rights.js').Needs} */
export const needs = ({ params: { id } }) => ({ edit: [`identity/entity/id/${id}`, 'update'] });

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export async function load({ params: { id } }, signal) {
  const { data } = await read(`identity/entity/id/${id}`, { signal });
  const groups = await Promise.all(
    (data.group_ids ?? []).map((/** @type {string} */ group) =>
      read(`identity/group/id/${group}`, { signal, quiet: true }).then(
        (answer) => ({ id: group, name: answer.data.name }),
        () => ({ id: group, name: group }),
      ),
    ),
  );
  return { ...data, groups };
}

/** @param {{ data: any, can: Record<string, boolean> }} shown */
export function render({ data, can }) {
  const name = nameOf(data);
  const change = async (/** @type {Record<string, any>} */ body) => {
    await write(`identity/entity/id/${data.id}`, body);
    forgetRights();
    refresh();
  };
  const disable = async (/** @type {boolean} */ disabled) => {
    await change({ disabled });
    toast((disabled ? t.wasDisabled : t.wasEnabled)(name), () => change({ disabled: !disabled }));
  };
  return page(
    {
      title: name,
      above: [[t.title, 'access/people']],
      actions: can.edit
        ? [
            button(t.edit, () => void edit(data, change), { kind: 'primary', icon: icon('edit') }),
            button(data.disabled ? t.enable : t.disable, () => disable(!data.disabled)),
          ]
        : [],
    },
    data.disabled && message('warning', h('b', null, t.disabled), h('div', null, t.disabledHint)),
    section(
      t.logins,
      table({
        rows: /** @type {any[]} */ (data.aliases ?? []),
        empty: empty({ icon: 'person', title: t.noLogins, text: t.noLoginsHint }),
        columns: [
          { label: t.loginName, sort: (alias) => alias.name, content: (alias) => alias.name },
          {
            label: t.method,
            sort: (alias) => alias.mount_path,
            content: ({ mount_path: mount }) =>
              h(
                'a',
                { href: href(`access/logins/${mount.replace(/^auth\//, '')}`) },
                mount.replace(/^auth\/|\/$/g, ''),
              ),
          },
          { label: t.created, sort: (alias) => alias.creation_time, content: (alias) => time(alias.creation_time) },
        ],
      }),
    ),
    facts([
      [t.policies, badges(data.policies ?? [])],
      [
        t.inGroups,
        data.groups.length
          ? h(
              'span',
              { class: 'row' },
              ...data.groups.map((/** @type {any} */ group) =>
                h('a', { href: href(`access/people/group/${group.id}`) }, group.name),
              ),
            )
          : '–',
      ],
      ...Object.entries(data.metadata ?? {}).map(
        ([key, value]) => /** @type {[string, string]} */ ([key, String(value)]),
      ),
      [t.created, time(data.creation_time)],
      [t.updated, time(data.last_update_time)],
      [t.id, h('code', null, data.id)],
    ]),
  );
}

/** @param {any} data @param {(body: Record<string, any>) => Promise<unknown>} change */
const edit = (data, change) =>
  openDialog(t.editTitle, (close) =>
    form(
      {
        label: t.save,
        more: button(texts.cancel, () => close()),
        submit: async ({ name, policies }) => {
          const body = changesOf(
            { name: data.name.trim(), policies: namesIn((data.policies ?? []).join()) },
            { name: name.trim() || data.name.trim(), policies: namesIn(policies) },
            (await read(`identity/entity/id/${data.id}`)).data,
          );
          if (Object.keys(body).length) await change(body);
          close();
          toast(t.saved(name.trim() || data.name));
        },
      },
      field(t.name, { name: 'name', value: data.name, autofocus: true }),
      field(t.policies, { name: 'policies', value: (data.policies ?? []).join(', '), hint: t.policiesHint }),
    ),
  );
