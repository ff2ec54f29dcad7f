// Who holds a token, and until when.

import { list, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { go } from '../../lib/router.js';
import { person } from '../../lib/session.js';
import { signal } from '../../lib/signals.js';
import { inBatches } from '../../parts/batches.js';
import { confirm, openDialog } from '../../parts/dialog.js';
import { button } from '../../parts/fields.js';
import { filterBox, fits } from '../../parts/filter.js';
import { accessorToExplain } from '../../parts/handed-over.js';
import { menu } from '../../parts/menu.js';
import { badges, facts, page } from '../../parts/page.js';
import { empty } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { time } from '../../parts/time.js';
import { toast } from '../../parts/toast.js';
import { texts } from '../../texts.js';
import { identity } from '../../texts/identity.js';

/**
 * @typedef {{ accessor: string, display_name: string, policies: string[], identity_policies?: string[], creation_time:
 *   number, expire_time: string | null, path: string, num_uses: number, entity_id: string }} Token
 */

export const path = 'access/tokens';

const t = identity.tokens;
export const title = () => t.title;

/** Each token costs a request. */
const STEP = 100;

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({
  revoke: ['auth/token/revoke-accessor', 'update'],
  explain: ['sys/policies/explain', 'sudo'],
});

/** @param {string[]} accessors @param {AbortSignal} [signal] @returns {Promise<Token[]>} without those that have ended */
const look = async (accessors, signal) =>
  (
    await inBatches(
      accessors,
      (accessor) =>
        write('auth/token/lookup-accessor', { accessor }, { signal, quiet: true, accept: [400, 403, 404] }).then(
          ({ data }) => data,
        ),
      signal,
    )
  ).filter(Boolean);

/** @param {unknown} _place @param {AbortSignal} signal */
export async function load(_place, signal) {
  const accessors = await list('auth/token/accessors', { signal });
  return { accessors, first: await look(accessors.slice(0, STEP), signal) };
}

/** @param {{ data: { accessors: string[], first: Token[] }, can: Record<string, boolean> }} shown */
export function render({ data: { accessors, first }, can }) {
  const filter = signal('');
  const tokens = signal(first);
  const asked = signal(Math.min(STEP, accessors.length));
  const more = async () => {
    const next = await look(accessors.slice(asked.peek(), asked.peek() + STEP));
    tokens.value = [...tokens.peek(), ...next];
    asked.value = Math.min(asked.peek() + STEP, accessors.length);
  };
  const isMine = (/** @type {Token} */ { accessor }) => accessor === person.peek()?.accessor;
  const revoke = async (/** @type {Token} */ token) => {
    const name = token.display_name || t.unnamed;
    if (!(await confirm({ title: t.revokeTitle, text: t.revokeHint(name), action: t.revoke }))) return;
    await write('auth/token/revoke-accessor', { accessor: token.accessor });
    tokens.value = tokens.peek().filter((one) => one !== token);
    toast(t.revoked(name));
  };
  const explain = (/** @type {Token} */ { accessor }) => {
    accessorToExplain.value = accessor;
    return go(href('access/explain'));
  };
  return page(
    { title: t.title, about: t.about },
    filterBox(filter, t.filter),
    table({
      rows: () =>
        tokens.value.filter(({ display_name: name, policies, accessor }) =>
          fits(filter.value, [name, accessor, ...policies]),
        ),
      empty: empty({ icon: 'key', title: accessors.length ? t.noMatch : t.none }),
      columns: [
        {
          label: t.name,
          sort: (token) => token.display_name,
          content: (token) =>
            h(
              'span',
              { class: 'row' },
              token.display_name || '–',
              isMine(token) && h('span', { class: 'badge good' }, t.yours),
            ),
        },
        { label: t.policies, content: ({ policies }) => badges(policies) },
        {
          label: t.created,
          sort: (token) => token.creation_time,
          content: (token) => time(token.creation_time * 1000),
        },
        {
          label: t.ends,
          sort: (token) => token.expire_time ?? '9',
          content: (token) => (token.expire_time ? time(token.expire_time) : t.never),
        },
        {
          label: t.actions,
          isActions: true,
          content: (token) =>
            menu({
              name: `${t.actions}: ${token.display_name || token.accessor}`,
              kind: 'quiet',
              items: () => [
                { label: t.details, icon: 'info', action: () => details(token) },
                can.explain && { label: t.explain, icon: 'search', action: () => explain(token) },
                can.revoke &&
                  !isMine(token) && { label: t.revoke, icon: 'trash', kind: 'danger', action: () => revoke(token) },
              ],
            }),
        },
      ],
    }),
    () =>
      asked.value < accessors.length &&
      h(
        'div',
        { class: 'row' },
        button(t.more, more),
        h('span', { class: 'muted' }, t.count(asked.value, accessors.length)),
      ),
  );
}

/** @param {Token} token */
const details = (token) =>
  openDialog(token.display_name || t.details, (close) => [
    facts([
      [t.path, h('code', null, token.path)],
      [t.policies, badges([...token.policies, ...(token.identity_policies ?? [])])],
      [t.uses, token.num_uses || t.unlimited],
      [
        t.entity,
        token.entity_id &&
          h('a', { href: href(`access/people/${token.entity_id}`), onclick: () => close() }, token.entity_id),
      ],
      [t.accessor, h('code', null, token.accessor)],
    ]),
    h(
      'div',
      null,
      button(texts.close, () => close()),
    ),
  ]);
