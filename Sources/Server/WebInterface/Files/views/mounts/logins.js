// The login methods.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { authMethods } from '../../parts/mounts/auth-methods.js';
import { button } from '../../parts/fields.js';
import { enableMethod } from '../../parts/mounts/method-dialog.js';
import { page } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { setup } from '../../texts/setup.js';

/** @typedef {import('../../parts/mounts/auth-methods.js').Method} Method */

export const path = 'access/logins';

const t = setup.logins;
export const title = () => t.title;

/** @param {unknown} _place @param {AbortSignal} signal */
export const load = (_place, signal) => authMethods(signal);

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({ enable: ['sys/auth/new', 'sudo'] });

/** @param {{ data: Method[], can: Record<string, boolean> }} shown */
export const render = ({ data, can }) =>
  page(
    {
      title: t.title,
      about: t.about,
      actions: [can.enable && button(t.enable, () => void enableMethod(), { kind: 'primary', icon: icon('plus') })],
    },
    table({
      rows: data,
      empty: empty({ icon: 'person', title: t.none }),
      columns: [
        {
          label: t.path,
          sort: ({ path }) => path,
          content: ({ path }) => h('a', { href: href(`access/logins/${path}`) }, path.slice(0, -1)),
        },
        { label: t.type, sort: ({ type }) => type, content: ({ type }) => t.types[type] ?? type },
        {
          label: t.description,
          sort: ({ description }) => description,
          content: ({ description }) => description || '–',
        },
        {
          label: t.visible,
          content: ({ config }) =>
            config.listing_visibility === 'unauth' ? h('span', { class: 'badge good' }, t.shown) : '–',
        },
      ],
    }),
  );
