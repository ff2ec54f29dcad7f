// What the deletion of a database connection does to its leases, its roles and its password.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { may } from '../../lib/rights.js';
import { forms } from '../../texts/forms.js';
import { bullets } from '../page.js';

const t = forms.deleteConnection;

/** @param {{ leases: number, roles: string[], static_roles: string[], password_rotated: boolean | null }} found */
function sentences({ leases, roles, static_roles: staticRoles, password_rotated: isRotated }) {
  return [
    leases > 0 ? t.leases(leases) : t.noLeases,
    roles.length > 0 && t.roles(roles),
    staticRoles.length > 0 && t.staticRoles(staticRoles),
    isRotated !== false && `${isRotated ? t.rotated : t.perhapsRotated} ${t.erased(leases > 0)}`,
  ].filter((sentence) => sentence !== false);
}

/** @param {string} path of the connection */
export async function connectionConsequences(path) {
  const dependents = `${path}/dependents`;
  const items = (await may(dependents, false, 'read')) ? sentences((await read(dependents)).data) : t.unknown;
  return h('div', { class: 'stack' }, bullets(items), h('p', null, forms.deleteHint));
}
