// The steps from the root token to an administrator's own login, and to the revocation of that token.

import { href } from '../../lib/paths.js';
import { forgetRights, readIfAllowed } from '../../lib/rights.js';
import { go, refresh } from '../../lib/router.js';
import { end, person } from '../../lib/session.js';
import { home } from '../../texts/home.js';
import { ADMINISTRATORS } from '../guides/items.js';
import { forgetFirstToken } from './first-token.js';
import { accessorToRevoke, beginChecklist, dependentsOf, safeguardsOfRevocation } from './root-token.js';

const t = home.rootSteps;

/** @param {() => Promise<unknown>} action */
const asStep = (action) => async () => {
  await beginChecklist();
  await action();
  forgetRights();
  refresh();
};

const appoint = async () => (await import('../people/appoint.js')).appoint({ isOwn: true });
const createCode = async () => (await import('./emergency-dialog.js')).setUpEmergencyAccess();

/** The root token stays valid, in case the new login does not work. */
async function changeLogin() {
  await beginChecklist();
  await end(false);
  await go(href('login'), { replace: true });
}

/** @param {AbortSignal} signal @returns {Promise<import('./checklist.js').Step[]>} */
export async function rootSteps(signal) {
  const isRoot = person.peek()?.policies.includes('root');
  const [accessor, met, group] = await Promise.all([
    accessorToRevoke(),
    safeguardsOfRevocation(),
    isRoot ? readIfAllowed(`identity/group/name/${ADMINISTRATORS}`, signal) : null,
  ]);
  // Colleagues who log in with the same browser have nothing to do here.
  if (!isRoot && !(accessor && met.login)) return [];
  if (!isRoot && accessor && !(await dependentsOf(accessor)).token) {
    forgetFirstToken();
    return [];
  }
  const isOffered = accessor && Object.values(met).every(Boolean);
  const revoke = async () => (await import('./revocation-dialog.js')).offerRevocation(accessor ?? '');
  return [
    {
      ...t.login,
      isDone: met.login || group?.member_entity_ids?.length > 0,
      open: isRoot ? asStep(appoint) : undefined,
    },
    { ...t.emergency, isDone: met.emergency, open: asStep(createCode) },
    ...(met.keys ? [] : [{ ...t.keys, isDone: false, address: href('operations/health') }]),
    { ...t.change, isDone: met.login, open: isRoot ? changeLogin : undefined },
    { ...(isOffered ? t.revoke : t.revokeLater), isDone: false, open: isOffered ? asStep(revoke) : undefined },
  ];
}
