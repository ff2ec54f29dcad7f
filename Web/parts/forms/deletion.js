// Deletes an object after a question.

import { remove } from '../../lib/api.js';
import { forms as t } from '../../texts/forms.js';
import { roleOf } from '../applications/roles.js';
import { confirm } from '../confirm.js';
import { rolesIn } from '../mounts/auth-methods.js';
import { confirmOwned } from '../ownership/owners.js';
import { toast, warn } from '../toast.js';
import { connectionConsequences } from './connection-deletion.js';
import { pathOf } from './subject.js';

/** @param {import('./subject.js').Location} location */
function consequences(location) {
  const { mount, kind } = location;
  if (kind.block === 'database_connection') return connectionConsequences(pathOf(location));
  return kind.isDangerous ? t.deleteKey : mount.path.startsWith('auth/') ? t.deleteLogin : t.deleteHint;
}

/**
 * @param {import('./subject.js').Location} location
 * @param {string} name as the person knows it
 * @returns {Promise<boolean>} whether it is deleted
 */
export async function deleteObject(location, name) {
  const { mount } = location;
  const folder = mount.path.startsWith('auth/') && rolesIn(mount.type);
  if (folder && pathOf(location) === `${mount.path}${folder}/${location.name}`) {
    const { deleteRole } = await import('../applications/deletion.js');
    return deleteRole(roleOf({ ...mount, path: mount.path.slice('auth/'.length) }, location.name.toLowerCase()));
  }
  const { isDangerous } = location.kind;
  const text = await consequences(location);
  if (!(await confirm({ title: t.deleteTitle(name), text, action: t.delete, name: isDangerous ? name : '' })))
    return false;
  if (!(await confirmOwned([{ path: pathOf(location), body: null }]))) return false;
  (await remove(pathOf(location))).warnings.forEach(warn);
  toast(t.deleted(name));
  return true;
}
