// The refusals that the server has in memory. They need no audit log.

import { request } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { signal } from '../../lib/signals.js';
import { access } from '../../texts/access.js';
import { capitalised } from '../fields.js';
import { filterBox, fits } from '../filter.js';
import { loaded } from '../operations/loaded.js';
import { section } from '../page.js';
import { empty } from '../states.js';
import { table } from '../table.js';
import { time } from '../time.js';
import { claimedSubject, roleLink } from './refused-login.js';

/**
 * @typedef {Record<'id' | 'time' | 'operation' | 'path' | 'person' | 'display_name' | 'reason', string> &
 *   { namespace?: string, login?: import('./refused-login.js').RefusedLogin }} Refusal
 */

const t = access.refusals;

/** @param {AbortSignal} signal @returns {Promise<Refusal[]>} */
async function load(signal) {
  const { data } = await request('LIST', 'sys/policies/explain', { signal, accept: [404] });
  return (data?.keys ?? []).map((/** @type {string} */ id) => ({ id, ...data.key_info[id] }));
}

export const recentRefusals = () => section(t.title, h('p', { class: 'muted' }, t.about), loaded(load, draw));

/** @param {Refusal} refusal */
const callerOf = ({ person, display_name: name }) => person || name || t.unknown;

/** @param {Refusal[]} all */
function draw(all) {
  const filter = signal('');
  const isWanted = (/** @type {Refusal} */ { person, display_name: name, path, reason, operation, login }) =>
    fits(filter.value, [person, name, path, reason, operation, login?.role, login?.subject]);
  return [
    all.length > 0 && filterBox(filter, t.filter),
    table({
      rows: () => all.filter(isWanted),
      empty: all.length
        ? empty({ icon: 'search', title: t.noMatch })
        : empty({ icon: 'shield', title: t.none, text: t.noneHint }),
      columns: [
        {
          label: t.path,
          sort: ({ path }) => path,
          content: ({ id, path }) => h('a', { href: href(`inventory/audit/${id}`) }, path),
        },
        { label: t.operation, sort: ({ operation }) => operation, content: ({ operation }) => operation },
        {
          label: t.who,
          sort: (row) => row.login?.subject || callerOf(row),
          content: (row) => (row.login && claimedSubject(row.login)) || callerOf(row),
        },
        {
          label: t.reason,
          sort: ({ reason }) => reason,
          content: ({ reason, login, namespace }) =>
            h(
              'div',
              null,
              capitalised(reason),
              login?.role && h('div', { class: 'small muted' }, roleLink(login, namespace)),
            ),
        },
        { label: t.time, sort: ({ time }) => time, content: (row) => time(row.time) },
      ],
    }),
  ];
}
