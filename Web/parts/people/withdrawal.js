// Leads from a row or a saved form to "Remove access".

import { may } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { people } from '../../texts/people.js';
import { removeRoleAccess } from '../applications/removal.js';
import { loadDirectory, personAt } from '../identity/directory.js';
import { nameOf } from '../identity/identity.js';
import { warn } from '../toast.js';
import { groupRecipient } from './recipients.js';
import { removeAccess } from './remove-access.js';
import { removePolicies } from './remove-policies.js';
import { sourcesOf } from './sources.js';

const t = people.remove;

/** @param {import('../policies/holders.js').Holder} holder an entity, a user, a group or a role @param {import('./sources.js').Scope} scope */
export async function removeAccessOf(holder, scope) {
  const { kind, id = '', name = '', person, path = '' } = holder;
  if (kind === 'group') return removePolicies(groupRecipient({ id, name }), scope);
  if (kind === 'role') return removeRoleAccess(/** @type {import('../applications/roles.js').Role} */ (holder), scope);
  const someone = id ? { id, name, person } : personAt(await loadDirectory(), path);
  if (!someone) throw new Error(people.noDirectory);
  await removeAccess(someone, scope);
}

/**
 * "Saved" must not pass for "access has ended".
 * @param {import('../forms/subject.js').Subject} subject a user, a role or an entity
 * @param {string[]} policies that it no longer has
 */
export async function showWhatRemains({ path, data }, policies) {
  const directory = await loadDirectory();
  const someone = directory.entities?.find(({ id }) => id === data.id) ?? personAt(directory, path);
  if (someone && !someone.id) return;
  if (!someone || !(await may(`sys/policies/effective/${someone.id}`, true, 'read')))
    return warn(t.mayRemain(policies));
  const { sources, gaps } = await sourcesOf(someone.id, { policies });
  if (sources.length + gaps.length === 0) return;
  await removeAccess(someone, { policies }, t.savedBut(nameOf(someone), t.what({ policies })));
  refresh();
}
