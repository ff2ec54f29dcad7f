// The roles with which programs log in, and the identities that their logins have created.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { choiceInAddress } from '../../lib/router.js';
import { roleTable } from '../../parts/applications/role-table.js';
import { isApplication, loadRoles } from '../../parts/applications/roles.js';
import { linkButton } from '../../parts/fields.js';
import { loaded } from '../../parts/forms/loaded.js';
import { loadDirectory } from '../../parts/identity/directory.js';
import { isProgram } from '../../parts/identity/identity.js';
import { entityTable, overview } from '../../parts/identity/lists.js';
import { ageAndReload } from '../../parts/live.js';
import { page } from '../../parts/page.js';
import { empty, message } from '../../parts/states.js';
import { tabs } from '../../parts/tabs.js';
import { applications as t } from '../../texts/applications.js';
import { identity } from '../../texts/identity.js';

export const path = 'access/applications';
export const title = () => t.title;

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({ methods: ['sys/auth', 'read'], guides: ['sys/mounts', 'read'] });

/** @param {unknown} _place @param {AbortSignal} signal */
export const load = (_place, signal) => loadRoles(signal);

/** @param {{ data: Awaited<ReturnType<typeof load>>, can: Record<string, boolean> }} shown */
export function render({ data, can }) {
  const none = empty({ icon: 'cube', title: data.omissions.length ? t.noneVisible : t.none, text: t.noneHint });
  const roles = () => roleTable(data, { shows: isApplication, doubt: t.maybePeople, none });
  return page(
    {
      title: t.title,
      about: t.about,
      actions: [
        ageAndReload(),
        can.methods && linkButton(t.methods, href('access/logins')),
        can.guides && linkButton(t.connect, href('setup/guides/kubernetes'), { kind: 'primary', icon: icon('plus') }),
      ],
    },
    tabs(
      t.title,
      [
        { id: 'roles', label: t.tabs.roles, content: roles },
        { id: 'identities', label: t.tabs.identities, content: () => loaded(loadDirectory, identities) },
      ],
      { selected: choiceInAddress('tab', ['roles', 'identities']) },
    ),
  );
}

/** One that has logged in, and of which the server cannot tell, is also among the people. @param {import('../../parts/identity/directory.js').Directory} directory */
function identities(directory) {
  const rows = directory.entities?.filter(
    (one) => isProgram(one) || (one.used_by === 'unknown' && one.aliases?.length),
  );
  if (!rows) return message('info', identity.people.forbidden);
  return [
    h('p', { class: 'muted' }, t.identities.about),
    entityTable(rows, empty({ icon: 'cube', title: t.identities.none }), overview(directory)),
  ];
}
