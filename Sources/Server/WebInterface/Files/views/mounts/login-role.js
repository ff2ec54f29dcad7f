// The settings of one user or role of a login method.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { badges, facts, page } from '../../parts/page.js';
import { setup } from '../../texts/setup.js';

export const path = 'access/logins/**';

const t = setup.logins;
/** @param {import('../../lib/paths.js').Place} place */
export const title = ({ rest }) => rest;

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export const load = async ({ rest }, signal) => (await read(`auth/${rest}`, { signal })).data;

/** @param {{ place: import('../../lib/paths.js').Place, data: Record<string, any> }} shown */
export function render({ place: { rest }, data }) {
  const parts = rest.split('/');
  const method = rest.replace(/(map\/)?[^/]+\/[^/]+$/, '');
  const isSet = (/** @type {any} */ value) => value && (typeof value !== 'object' || Object.keys(value).length > 0);
  const [set, unset] = [true, false].map((wanted) =>
    Object.entries(data).filter(([, value]) => isSet(value) === wanted),
  );
  return page(
    {
      title: parts.at(-1) ?? '',
      above: [
        [t.title, 'access/logins'],
        [method.slice(0, -1), `access/logins/${method}`],
      ],
    },
    facts(set.map(([name, value]) => [name, shown(value)])),
    unset.length > 0 &&
      h(
        'details',
        null,
        h('summary', null, t.notSet(unset.length)),
        h('p', { class: 'muted' }, unset.map(([name]) => name).join(', ')),
      ),
  );
}

/** @param {any} value */
function shown(value) {
  if (Array.isArray(value) && value.every((one) => typeof one === 'string')) return badges(value);
  return typeof value === 'object' ? h('code', null, JSON.stringify(value)) : String(value);
}
