// One entity: how it logs in, what it may do, and what it has done.

import { read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { choiceInAddress, refresh } from '../../lib/router.js';
import { person } from '../../lib/session.js';
import { signal } from '../../lib/signals.js';
import { button } from '../../parts/fields.js';
import { loaded } from '../../parts/forms/loaded.js';
import { aliasSection } from '../../parts/identity/aliases.js';
import { loadDirectory } from '../../parts/identity/directory.js';
import { discard, editEntity } from '../../parts/identity/editing.js';
import { ENROLMENT_NEEDS, enrolmentState, loadEnrolments, mfaMethods } from '../../parts/identity/enrolment.js';
import { mergeInto } from '../../parts/identity/entity-merge.js';
import { isProgram, nameOf } from '../../parts/identity/identity.js';
import { detailsOf, groupBadges } from '../../parts/identity/lists.js';
import { auditEntries } from '../../parts/inventories/audit-entries.js';
import { menu } from '../../parts/menu.js';
import { facts, page, section } from '../../parts/page.js';
import { actionsFor } from '../../parts/people/actions.js';
import { knownSecrets } from '../../parts/people/known-secrets.js';
import { accessMap } from '../../parts/policies/access-map.js';
import { MAP, mapOf } from '../../parts/policies/access-paths.js';
import { entityAccess } from '../../parts/policies/entity-access.js';
import { policyBadges } from '../../parts/policies/holders.js';
import { message } from '../../parts/states.js';
import { tabs } from '../../parts/tabs.js';
import { toast } from '../../parts/toast.js';
import { map } from '../../texts/access-map.js';
import { applications } from '../../texts/applications.js';
import { identity } from '../../texts/identity.js';
import { people } from '../../texts/people.js';

/** @typedef {Awaited<ReturnType<typeof load>>} Data */

export const path = 'access/people/:id';

const t = identity.people;
export const title = () => t.title;

/** @type {import('../../parts/page.js').Above} */
const IDENTITIES = [applications.title, 'access/applications', { tab: 'identities' }];

/** @param {import('../../lib/paths.js').Place} place @returns {import('../../lib/rights.js').Needs} */
export const needs = ({ params: { id } }) => ({
  edit: [`identity/entity/id/${id}`, 'update'],
  remove: [`identity/entity/id/${id}`, 'delete'],
  merge: ['identity/entity/merge', 'update'],
  addAlias: ['identity/entity-alias', 'update'],
  audit: ['sys/audit-entries', 'sudo'],
  review: [`sys/policies/effective/${id}`, 'sudo'],
  map: [MAP, 'sudo'],
  ...ENROLMENT_NEEDS,
});

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export async function load({ params: { id } }, signal) {
  const [{ data }, directory, methods, enrolments] = await Promise.all([
    read(`identity/entity/id/${id}`, { signal }),
    loadDirectory(signal),
    mfaMethods(signal),
    loadEnrolments(signal),
  ]);
  const listed = directory.entities?.find((one) => one.id === id);
  const entity = /** @type {import('../../parts/identity/identity.js').WholeEntity} */ ({
    ...data,
    person: listed?.person,
    used_by: listed?.used_by,
  });
  return { entity, directory, methods: methods.filter(({ type }) => type === 'totp'), enrolments };
}

/** @param {{ data: Data, can: Record<string, boolean> }} shown */
export function render({ data, can }) {
  const { entity, directory, methods } = data;
  const { id, aliases } = entity;
  const enrolments = signal(data.enrolments);
  const overview = () =>
    h(
      'div',
      { class: 'stack wide' },
      aliasSection({ kind: 'entity', id, name: nameOf(entity), aliases }, directory, can.addAlias),
      can.map &&
        section(
          map.ofPerson,
          loaded(() => mapOf({ holder: `identity/entity/id/${id}` }), accessMap),
        ),
      entityAccess(id),
      methods.length > 0 &&
        section(
          identity.mfa.title,
          facts(methods.map((method) => [method.name, enrolmentState(entity, method, enrolments, can)])),
        ),
      section(
        t.details,
        detailsOf(entity, [
          [t.groups, groupBadges(entity.direct_group_ids, directory) ?? '–'],
          [t.inheritedGroups, groupBadges(entity.inherited_group_ids, directory)],
          [t.ownPolicies, Boolean(entity.policies?.length) && policyBadges(entity.policies ?? [])],
          [t.entityName, entity.name !== nameOf(entity) && entity.name],
        ]),
      ),
    );
  return page(
    {
      title: nameOf(entity),
      above: directory.entities ? [isProgram(entity) ? IDENTITIES : [t.title, 'access/people']] : [],
      actions: actions(data, can),
    },
    isProgram(entity) &&
      message(
        'info',
        applications.identities.one,
        ' ',
        h('a', { href: href('access/applications') }, applications.identities.link),
        '.',
      ),
    entity.disabled && message('warning', h('b', null, t.disabled), h('div', null, t.disabledHint)),
    can.audit
      ? tabs(
          nameOf(entity),
          [
            { id: 'overview', label: t.overview, content: overview },
            { id: 'activity', label: t.activity, content: () => auditEntries({ about: [`entity:${id}`] }) },
            { id: 'secrets', label: people.secrets.tab, content: () => knownSecrets(id) },
          ],
          { selected: choiceInAddress('tab', ['overview', 'activity', 'secrets']) },
        )
      : overview(),
  );
}

/** @param {Data} data @param {Record<string, boolean>} can */
function actions({ entity, directory }, can) {
  const [path, name] = [`identity/entity/id/${entity.id}`, nameOf(entity)];
  // People who disable or delete themselves could not undo it.
  const isOther = entity.id !== person.peek()?.entity;
  const setDisabled = (/** @type {boolean} */ disabled) => write(path, { disabled }).then(refresh);
  const toggle = async () => {
    await setDisabled(!entity.disabled);
    toast((entity.disabled ? t.wasEnabled : t.wasDisabled)(name), () => setDisabled(entity.disabled));
  };
  const remove = () => discard({ path, name, text: t.deleteEntityHint, next: 'access/people' });
  const rare = [
    can.edit && { label: t.edit, action: () => editEntity(entity) },
    can.edit && isOther && { label: entity.disabled ? t.enable : t.disable, action: toggle },
    can.merge &&
      (directory.entities?.length ?? 0) > 1 && {
        label: identity.merge.action,
        action: () => mergeInto(entity, directory),
      },
    can.remove && isOther && { label: t.deleteTitle(name), kind: 'danger', action: remove },
  ];
  return [
    can.edit && actionsFor(entity, can).map(({ label, action, kind }) => button(label, action, { kind })),
    rare.some(Boolean) && menu({ name: t.more, items: () => rare }),
  ];
}
