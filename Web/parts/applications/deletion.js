// Deletes a role. Its tokens would outlast it, so the question offers to revoke them.

import { h } from '../../lib/dom.js';
import { applications } from '../../texts/applications.js';
import { forms } from '../../texts/forms.js';
import { confirm } from '../confirm.js';
import { check } from '../fields.js';
import { confirmOwned } from '../ownership/owners.js';
import { bullets } from '../page.js';
import { settledRemoval } from '../people/steps.js';
import { resultDialog } from '../people/task-dialog.js';
import { message } from '../states.js';
import { toast, warn } from '../toast.js';
import { remainder, whatIsLeft } from './remainder.js';
import { mayRevoke, revokeTokens } from './revocation.js';
import { isApplication } from './roles.js';
import { askSources } from './sources.js';

const t = applications.deletion;

/** @param {import('./roles.js').Role} role @returns {Promise<boolean>} whether it is deleted */
export async function deleteRole(role) {
  const shown = await askSources(role);
  const count = shown.live_tokens?.length ?? 0;
  const isOffered = count > 0 && (await mayRevoke());
  // Logging people out, perhaps oneself, has to be chosen.
  let revokes = isOffered && isApplication(shown);
  const text = h(
    'div',
    { class: 'stack' },
    h('p', null, isOffered ? t.about : forms.deleteLogin),
    isOffered && check(t.revoke(count), { checked: revokes, onchange: () => (revokes = !revokes) }),
    shown.gaps.length > 0 && message('warning', bullets(shown.gaps)),
  );
  if (!(await confirm({ title: forms.deleteTitle(role.name), text, action: forms.delete }))) return false;
  if (!(await confirmOwned([{ path: role.path, body: null }]))) return false;
  // The role tells which older tokens are its own. It goes before them, or programs would log in again.
  const found = await askSources(role);
  (await settledRemoval(role.path)).forEach(warn);
  toast(forms.deleted(role.name));
  if (!found.live_tokens) return true;
  const change = revokes ? { revocation: await revokeTokens(role, found) } : { removed: {} };
  const left = await whatIsLeft(role, change);
  // A deleted role no longer tells that it has issued batch tokens.
  left.gaps = [...new Set([...found.gaps, ...left.gaps])];
  if (revokes || left.tokens > 0)
    await resultDialog(applications.remainder.title(role.name), () => remainder(role, change, left));
  return true;
}
