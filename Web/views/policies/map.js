// The map of access for a person, a group, a workload, or a folder.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { go } from '../../lib/router.js';
import { field, form, select } from '../../parts/fields.js';
import { listIfAllowed, loadDirectory } from '../../parts/identity/directory.js';
import { choicesOf } from '../../parts/identity/identity.js';
import { COLLECTIONS } from '../../parts/mounts/auth-methods.js';
import { page } from '../../parts/page.js';
import { accessMap } from '../../parts/policies/access-map.js';
import { mapOfGroup, mapOfPerson, mapOfSecrets, mapOfWorkload } from '../../parts/policies/access-paths.js';
import { pathField } from '../../parts/secrets/path-field.js';
import { secretTree } from '../../parts/secrets/secret-tree.js';
import { empty } from '../../parts/states.js';
import { map as t } from '../../texts/access-map.js';

export const path = 'access/map';
export const title = () => t.title;

/** By the field of the address that names the subject. @type {Record<string, (subject: string) => Promise<import('../../parts/policies/access-paths.js').AccessMap>>} */
const MAPS = {
  person: mapOfPerson,
  group: mapOfGroup,
  workload: (role) => mapOfWorkload(role.replace(/[^/]*$/, ''), role.replace(/.*\//, '')),
  path: mapOfSecrets,
};

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export async function load({ query }, signal) {
  const kind = Object.keys(MAPS).find((name) => query.get(name));
  const [directory, found] = await Promise.all([
    loadDirectory(signal),
    kind ? MAPS[kind](query.get(kind) ?? '') : null,
    secretTree().start(),
  ]);
  const methods = (directory.mounts ?? []).filter(({ type }) => COLLECTIONS[type]?.includes('role'));
  const rolesOf = async (/** @type {{ name: string }} */ { name: mount }) =>
    ((await listIfAllowed(`auth/${mount}/role`, signal)) ?? []).map(({ name }) => `${mount}/${name}`);
  return { directory, found, roles: (await Promise.all(methods.map(rolesOf))).flat() };
}

/** @param {{ place: import('../../lib/paths.js').Place, data: Awaited<ReturnType<typeof load>> }} shown */
export function render({ place: { query }, data: { directory, found, roles } }) {
  const choice = (/** @type {'person' | 'group' | 'workload'} */ kind, /** @type {[string, string][]} */ options) => {
    const onchange = (/** @type {{ target: HTMLSelectElement }} */ { target }) =>
      go(href(path, { [kind]: target.value }));
    const control = select([['', '–'], ...options], { value: query.get(kind) ?? '', onchange });
    return options.length > 0 && field(t.subjects[kind], { control });
  };
  const folder = pathField(t.subjects.path, { name: 'path', value: query.get('path') ?? '' });
  const submit = () => folder.read() && go(href(path, { path: folder.read() }));
  return page(
    { title: t.title, about: t.about },
    h(
      'div',
      { class: 'subjects' },
      choice('person', choicesOf(directory.entities ?? [])),
      choice('group', choicesOf(directory.groups ?? [])),
      choice(
        'workload',
        roles.map((role) => [role, role]),
      ),
      form({ label: t.show, kind: '', class: 'row fixed', submit }, folder.element),
    ),
    found ? accessMap(found) : empty({ icon: 'shield', title: t.choose }),
  );
}
