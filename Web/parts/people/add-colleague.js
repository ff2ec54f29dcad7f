// Creates a user with a password, and the entity that carries the name and the groups.

import { create, read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { signal } from '../../lib/signals.js';
import { people } from '../../texts/people.js';
import { checkboxes, radios } from '../choices.js';
import { button, errorText, field } from '../fields.js';
import { mount, mountAt, stored } from '../guides/items.js';
import { loadDirectory, personAt } from '../identity/directory.js';
import { choicesOf, nameOf } from '../identity/identity.js';
import { copyable } from '../identity/lists.js';
import { facts } from '../page.js';
import { CHARACTERS, randomPassword } from '../secrets/password.js';
import { message } from '../states.js';
import { valueRow } from '../value-row.js';
import { applyEdit, membersOf, requireLasting, requireRights } from './edits.js';
import { allowedBy, giveAccess } from './give-access.js';
import { joinableGroups } from './groups.js';
import { settled, settledRemoval, Unsettled } from './steps.js';
import { taskDialog } from './task-dialog.js';

/** @typedef {{ name: string, method: string, password: string, groupIds: string[] }} Colleague */

const t = people.add;
const NAME = /^\w([\w.-]{0,62}\w)?$/;
const HOUR = 3600;

/** @param {Colleague} colleague */
const userOf = ({ method, name, password }) => ({
  path: `auth/${method}/users/${name}`,
  body: { password, token_ttl: 8 * HOUR, token_max_ttl: 24 * HOUR },
});

/**
 * @param {string} [next] what happens next, instead of an offer to give access
 * @param {Partial<Record<'title' | 'about' | 'handOver', string>>} [otherWords] for people who add themselves
 * @returns {Promise<import('../identity/identity.js').Entity | undefined>}
 */
export async function addColleague(next, otherWords = {}) {
  const words = { ...t, ...otherWords };
  const directory = await loadDirectory();
  const methods = (directory.mounts ?? []).filter(({ type }) => type === 'userpass').map(({ name }) => name);
  /** @type {import('../identity/identity.js').Entity | undefined} */
  let added;
  await taskDialog(words.title, () => {
    const [method, problem] = [signal(methods[0] ?? 'userpass'), signal('')];
    const input = h('input', {
      type: 'text',
      autocomplete: 'off',
      autocapitalize: 'none',
      oninput: () => (problem.value = ''),
    });
    const groups = checkboxes(t.groups, choicesOf(joinableGroups(directory)));
    return {
      label: t.action,
      fields: [
        h('p', { class: 'muted' }, words.about, methods.length === 0 && ` ${t.enables}`),
        field(t.name, { control: input, hint: t.nameHint, error: () => problem.value }),
        methods.length > 1 &&
          radios(
            t.method,
            methods.map((name) => [name, name]),
            method,
          ),
        joinableGroups(directory).length > 0 && [groups.element, () => allowedBy(groups.values(), [])],
      ],
      async perform() {
        const name = input.value.trim().toLowerCase();
        const password = randomPassword(20, [CHARACTERS.lower, CHARACTERS.upper, CHARACTERS.digits]);
        const colleague = { name, password, method: method.peek(), groupIds: groups.values() };
        problem.value = NAME.test(name) ? await objectionTo(colleague) : t.invalidName;
        if (problem.peek()) return input.focus();
        const edits = colleague.groupIds.map((id) => ({ ...membersOf(id), add: [{ name }] }));
        await requireRights(edits, ['identity/entity', 'identity/entity-alias', userOf(colleague).path]);
        const isUndone = await requireLasting(edits, [userOf(colleague)]);
        added = { id: await enrol(colleague), name };
        const obstacle = await tryLogin(colleague).catch((error) => t.cannotLogIn(errorText(error)));
        return () => [
          obstacle ? message('warning', obstacle) : message('good', t.done(name)),
          isUndone && message('warning', people.undone),
          h('p', null, words.handOver),
          facts([
            [t.page, copyable(location.origin + href('login'), t.page)],
            [t.method, methods.length > 1 && colleague.method],
            [t.name, name],
          ]),
          h('div', { 'data-shown-once': '' }, valueRow(t.password, password).element),
          next
            ? h('p', { class: 'muted' }, next)
            : h(
                'div',
                null,
                button(people.give.action, () => giveAccess(added)),
              ),
        ];
      },
    };
  });
  return added;
}

/** The server would replace a password, or hand a former user's groups to the new one. @param {Colleague} colleague */
async function objectionTo(colleague) {
  const [directory, { path }] = [await loadDirectory(), userOf(colleague)];
  if (!directory.entities) throw new Error(people.noDirectory);
  const other =
    personAt(directory, path) ?? directory.entities.find((one) => nameOf(one).toLowerCase() === colleague.name);
  if (other?.disabled) return t.offboarded(colleague.name);
  return other || (await read(path, { accept: [404] })).data ? t.taken(colleague.name) : '';
}

/** The user comes last, so that nobody can log in to a half of it. @param {Colleague} colleague @returns {Promise<string>} */
async function enrol(colleague) {
  const [{ name, method, groupIds }, user] = [colleague, userOf(colleague)];
  const login = mount('auth', method, { type: 'userpass', config: { listing_visibility: 'unauth' } });
  if ((await login.inspect(new Map())).state === 'missing') await login.create(new Map());
  const taken = new Error(t.taken(name));
  const unsettled = (/** @type {unknown} */ error) =>
    Promise.reject(error instanceof Unsettled ? new Error(t.unsettled(name)) : error);
  const { id } = await settled(
    create('identity/entity', { name }, { taken }).then(({ data }) => data),
    () => stored(`identity/entity/name/${name}`).then((entity) => entity?.aliases.length === 0 && entity),
  ).catch(unsettled);
  try {
    const alias = { name, canonical_id: id, mount_accessor: (await mountAt('auth', method))?.accessor };
    await settled(create('identity/entity-alias', alias, { taken }), () =>
      stored(`identity/entity/id/${id}`).then((entity) => entity?.aliases[0]),
    );
    for (const group of groupIds) await applyEdit({ ...membersOf(group), add: [id] });
    await settled(create(user.path, user.body, { taken }), () => stored(user.path));
  } catch (error) {
    if (error instanceof Unsettled) return unsettled(error);
    // The alias and the memberships go with it.
    await settledRemoval(`identity/entity/id/${id}`).catch(() =>
      Promise.reject(new Error(t.leftOver(errorText(error), name))),
    );
    throw error;
  }
  return id;
}

/** @param {Colleague} colleague @returns {Promise<string>} what keeps the person from logging in */
async function tryLogin({ name, method, password }) {
  const { auth } = await write(`auth/${method}/login/${name}`, { password }, { token: '', showsWarnings: true });
  if (auth.mfa_requirement) return t.needsEnrolment(name);
  await write('auth/token/revoke-self', {}, { token: auth.client_token });
  return '';
}
