// Second factors: their methods, who is enrolled, and which logins need one.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { signal } from '../../lib/signals.js';
import { button } from '../../parts/fields.js';
import { formDialog } from '../../parts/forms/form-dialog.js';
import { everybody, listIfAllowed, loadDirectory } from '../../parts/identity/directory.js';
import { changed, discard, edit, unusedName } from '../../parts/identity/editing.js';
import { ENFORCEMENTS, enforcementTable, newEnforcement } from '../../parts/identity/enforcements.js';
import { ENROLMENT_NEEDS, enrolmentState, loadEnrolments, mfaMethods } from '../../parts/identity/enrolment.js';
import { isProgram } from '../../parts/identity/identity.js';
import { copyable, entityTable, sectionWith, withTile } from '../../parts/identity/lists.js';
import { rowActions } from '../../parts/identity/row-actions.js';
import { SELF_SERVICE_NEEDS, selfServiceItems } from '../../parts/identity/self-service.js';
import { rowMenu } from '../../parts/menu.js';
import { page } from '../../parts/page.js';
import { empty, message } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { identity } from '../../texts/identity.js';

/** @typedef {import('../../parts/identity/enrolment.js').Method} Method */
/**
 * @typedef {import('../../lib/signals.js').Signal<import('../../parts/identity/lockout.js').Enrolments | null>}
 *   Enrolments
 */

export const path = 'access/mfa';

const t = identity.mfa;
export const title = () => t.title;

const METHODS = 'identity/mfa/method';
const FORM = { design: /** @type {const} */ ('mfaMethod'), usual: ['method_name', 'issuer'], omit: ['method_id'] };

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({
  list: [`${METHODS}/`, 'list'],
  add: [`${METHODS}/totp`, 'update'],
  enforce: [`${ENFORCEMENTS}/*`, 'update'],
  ...ENROLMENT_NEEDS,
  ...SELF_SERVICE_NEEDS,
});

/** @param {unknown} _place @param {AbortSignal} signal */
export async function load(_place, signal) {
  /** @type {Promise<import('../../parts/identity/enforcements.js').Enforcement[] | null>} */
  const listed = listIfAllowed(ENFORCEMENTS, signal);
  const [directory, methods, enrolments, rules] = await Promise.all([
    loadDirectory(signal),
    mfaMethods(signal),
    loadEnrolments(signal),
    listed,
  ]);
  return { names: { ...directory, methods }, enrolments, rules };
}

/** @param {{ data: Awaited<ReturnType<typeof load>>, can: Record<string, boolean> }} shown */
export function render({ data, can }) {
  const { names, rules } = data;
  const head = { title: t.longTitle, about: t.about };
  const forbidden = () => message('info', identity.people.forbidden);
  if (!can.list) return page(head, forbidden());
  const add = (kind = '') => can.add && button(t.newMethod, newMethod, { kind, icon: icon('plus') });
  if (names.methods.length === 0)
    return page(
      head,
      steps(0),
      empty({ icon: 'shield', title: t.noMethods, text: t.noMethodsHint, action: add('primary') }),
    );

  const enrolments = signal(data.enrolments);
  const isConcerned = (/** @type {import('../../parts/identity/identity.js').Entity} */ entity) =>
    !isProgram(entity) || Object.values(data.enrolments ?? {}).some((ids) => ids.has(entity.id));
  /** @type {import('../../parts/table.js').Column<import('../../parts/identity/identity.js').Entity>[]} */
  const columns = names.methods
    .filter(({ type }) => type === 'totp')
    .map((method) => ({
      label: method.name,
      sort: ({ id }) => Number(enrolments.peek()?.[method.id]?.has(id) ?? false),
      content: (entity) => enrolmentState(entity, method, enrolments, can),
    }));
  return page(
    head,
    () => rules?.length === 0 && steps(Object.values(enrolments.value ?? {}).some((ids) => ids.size) ? 2 : 1),
    sectionWith(t.methods, add(), methodTable(names.methods, enrolments)),
    sectionWith(
      identity.enforcements.title,
      can.enforce && button(identity.enforcements.add, () => newEnforcement(names), { icon: icon('plus') }),
      rules ? enforcementTable(rules, names, enrolments) : forbidden(),
    ),
    sectionWith(
      t.enrolments,
      rowMenu(t.enrolments, selfServiceItems(names, can)),
      names.entities
        ? entityTable(
            everybody(names)?.filter(isConcerned) ?? [],
            h('p', { class: 'muted' }, identity.people.noEntitiesHint),
            columns,
          )
        : forbidden(),
    ),
  );
}

/** @param {number} current */
const steps = (current) =>
  h(
    'ol',
    { class: 'steps' },
    t.steps.map((text, index) =>
      h('li', { class: index < current && 'done', 'aria-current': index === current && 'step' }, text),
    ),
  );

async function newMethod() {
  const result = await formDialog(t.newMethod, {
    ...FORM,
    path: `${METHODS}/totp`,
    isNew: true,
    label: identity.people.create,
    required: FORM.usual,
    check: unusedName(METHODS, 'method_name', t.methodExists),
  });
  if (result) await changed(t.methodAdded);
}

/** @param {Method[]} rows @param {Enrolments} enrolments */
const methodTable = (rows, enrolments) =>
  table({
    rows,
    columns: [
      { label: identity.people.name, sort: ({ name }) => name, content: ({ name }) => withTile(icon('clock'), name) },
      {
        label: t.type,
        content: ({ type }) => (type === 'totp' ? t.totp : h('span', { class: 'caution' }, t.unusable(type))),
      },
      {
        label: t.enrolled,
        content:
          ({ id }) =>
          () =>
            enrolments.value?.[id]?.size ?? t.unknown,
      },
      { label: identity.people.id, content: ({ id }) => copyable(id, identity.people.id) },
      rowActions(({ id, name, type }) => {
        const path = `${METHODS}/${type}/${id}`;
        return {
          path,
          name,
          edit: () => edit(name, { ...FORM, path }, t.editHint),
          discard: () => discard({ path, name, text: t.deleteHint }),
        };
      }),
    ],
  });
