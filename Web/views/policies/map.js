// The map of access, for all secrets or for one person, group, workload or folder, and why one request is allowed.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { go } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { field, form } from '../../parts/fields.js';
import { page } from '../../parts/page.js';
import { accessMap } from '../../parts/policies/access-map.js';
import { MAP, mapOf } from '../../parts/policies/access-paths.js';
import { EXPLAIN_NEEDS, explainForm } from '../../parts/policies/explain-form.js';
import { pathProblem, suggestPaths } from '../../parts/secrets/path-field.js';
import { secretTree } from '../../parts/secrets/secret-tree.js';
import { map as t } from '../../texts/access-map.js';
import { access } from '../../texts/access.js';

/** @typedef {import('../../parts/policies/holders.js').Holder} Holder */

export const path = 'access/map';
/** @param {import('../../lib/paths.js').Place} place */
export const title = ({ query }) => (query.has('explain') ? access.explain.title : t.title);

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({ ...EXPLAIN_NEEDS, map: [MAP, 'sudo'] });

/** @param {Record<string, boolean>} can */
const mayExplain = (can) => can.me || can.others || can.everybody;

const MOST_SUGGESTIONS = 50;
/** The API path of a holder, by the field of the address that names it. @type {Record<string, (name: string) => string>} */
const HOLDERS = {
  person: (id) => `identity/entity/id/${id}`,
  group: (id) => `identity/group/id/${id}`,
  workload: (role) => `auth/${role.replace(/[^/]*$/, 'role/$&')}`,
  holder: (holder) => holder,
};

/** @param {URLSearchParams} query */
function holderIn(query) {
  const kind = Object.keys(HOLDERS).find((name) => query.get(name));
  return kind ? HOLDERS[kind](query.get(kind) ?? '') : '';
}

/** Null stands for the tab "Explain a request". @param {import('../../lib/paths.js').Place} place */
export async function load({ query }) {
  if (query.has('explain')) return null;
  const can = await rights(needs());
  if (!can.map && mayExplain(can)) return null;
  const holder = holderIn(query);
  const question = holder ? { holder } : { path: query.get('path') ?? '' };
  const [found] = await Promise.all([mapOf({ ...question, subjects: 'true' }), secretTree().start()]);
  return found;
}

/** @param {Holder} holder */
const labelOf = ({ kind, person, name, mount }) => person ?? (kind === 'group' ? t.group(name) : t.role(name, mount));

/** @param {Holder} holder */
const addressOf = ({ kind, id = '', path: holder = '' }) =>
  href(path, kind === 'entity' ? { person: id } : kind === 'group' ? { group: id } : { holder });

/** @param {Holder[]} subjects @param {string} value */
function searchForm(subjects, value) {
  const [typed, error] = [signal(value), signal('')];
  const paths = suggestPaths(typed);
  const fitting = () => subjects.filter((one) => labelOf(one).toLowerCase().includes(typed.value.toLowerCase()));
  const submit = () => {
    const text = typed.peek();
    if (text === '') return go(href(path));
    const named = subjects.filter(({ name }) => name === text);
    const candidates = named.length ? named : fitting();
    const chosen = subjects.find((one) => labelOf(one) === text) ?? (candidates.length === 1 && candidates[0]);
    const isPath = secretTree().mountOf(`${text}/`) && !pathProblem(text.replace(/\/?$/, '/'));
    if (chosen && (!isPath || labelOf(chosen) === text)) return go(addressOf(chosen));
    if (isPath || (text.includes('/') && candidates.length === 0)) return go(href(path, { path: text }));
    error.value = candidates.length ? t.several : t.unknown;
  };
  const input = field(t.search, {
    name: 'subject',
    value,
    list: 'map-subjects',
    error: () => error.value,
    oninput: (/** @type {{ target: HTMLInputElement }} */ { target }) => {
      typed.value = target.value.trim();
      error.value = '';
      paths.load();
    },
  });
  const suggestions = () => [...paths.all(), ...fitting().slice(0, MOST_SUGGESTIONS).map(labelOf)];
  input.append(h('datalist', { id: 'map-subjects' }, () => suggestions().map((one) => h('option', { value: one }))));
  return form({ label: t.show, kind: '', class: 'row fixed', submit }, input);
}

/** @param {boolean} isMap */
const tabLinks = (isMap) =>
  h(
    'nav',
    { class: 'tabs', 'aria-label': t.title },
    h('a', { href: href(path), 'aria-current': isMap && 'page' }, t.tabs.map),
    h('a', { href: href(path, { explain: '' }), 'aria-current': !isMap && 'page' }, t.tabs.explain),
  );

/**
 * @param {{ place: import('../../lib/paths.js').Place, data: Awaited<ReturnType<typeof load>>,
 *   can: Record<string, boolean> }} shown
 */
export function render({ place: { query }, data, can }) {
  const hasBoth = can.map && mayExplain(can);
  const heading = hasBoth || data ? t : access.explain;
  const around = (/** @type {import('../../lib/dom.js').Child[]} */ ...parts) =>
    page({ title: heading.title, about: heading.about }, hasBoth && tabLinks(data !== null), ...parts);
  // The `path` of a map is that of a secret, which is not the path of a request.
  if (!data) return around(explainForm(query.has('explain') ? query : new URLSearchParams(), can));
  const { subjects = [] } = data;
  const shown = subjects.find((one) => one.path === holderIn(query));
  return around(
    h('div', { class: 'subjects' }, searchForm(subjects, shown ? labelOf(shown) : (query.get('path') ?? ''))),
    accessMap({ ...data, isOverview: !holderIn(query) && !query.get('path') }),
  );
}
