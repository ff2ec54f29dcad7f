// Why may somebody do something, or not?

import { write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { signal } from '../../lib/signals.js';
import { access } from '../../texts/access.js';
import { cleanAPIPath } from '../api-path.js';
import { field, form, select } from '../fields.js';
import { accessorToExplain } from '../handed-over.js';
import { namePicker, policyNames } from '../name-picker.js';
import { section } from '../page.js';
import { explained } from './explanation.js';
import { pathAccess } from './path-access.js';

const t = access.explain;

/** @type {import('../../lib/rights.js').Needs} */
export const EXPLAIN_NEEDS = {
  me: ['sys/policies/explain-self', 'update'],
  others: ['sys/policies/explain', 'sudo'],
  everybody: ['sys/policies/who-can', 'sudo'],
  list: ['sys/policies/acl/', 'list'],
  edit: ['sys/policies/acl/new', 'update'],
};

/** @param {URLSearchParams} query a question to begin with @param {Record<string, boolean>} can */
export function explainForm(query, can) {
  const asked = {
    path: query.get('path') ?? '',
    operation: query.get('operation') ?? 'read',
    policies: query.get('policies') ?? '',
    accessor: accessorToExplain.value,
  };
  accessorToExplain.value = '';
  const usual =
    can.everybody && (query.has('everybody') || !(can.me || can.others)) ? 'everybody' : can.me ? 'me' : 'policies';
  const who = signal(asked.accessor ? 'accessor' : asked.policies ? 'policies' : usual);
  const policies = namePicker(t.policyNames, {
    chosen: asked.policies.split(',').filter(Boolean),
    choices: policyNames(),
  });
  const reviewed = signal(/** @type {{ path: string } | null} */ (null));
  const answer = signal(/** @type {{ data: any, warnings: string[] } | null} */ (null));
  /** @type {Record<string, string>} */
  let question = {};
  const ask = async () => {
    const { operation, path, accessor } = question;
    const body = { operation, path: cleanAPIPath(path) };
    reviewed.value = who.peek() === 'everybody' ? body : null;
    if (reviewed.peek()) {
      answer.value = null;
      return;
    }
    const subject = () => (who.peek() === 'accessor' ? { accessor: accessor.trim() } : { policies: policies.values() });
    const options = { showsWarnings: true };
    answer.value =
      who.peek() === 'me'
        ? await write('sys/policies/explain-self', body, options)
        : await write('sys/policies/explain', { ...body, ...subject() }, options);
  };
  const people = /** @type {[string, string][]} */ ([
    ...(can.me ? [['me', t.me]] : []),
    ...(can.others
      ? [
          ['policies', t.policies],
          ['accessor', t.accessor],
        ]
      : []),
    ...(can.everybody ? [['everybody', t.everybody]] : []),
  ]);
  const operationField = field(t.operation, {
    control: select(t.operations, { name: 'operation', value: asked.operation }),
  });
  const questions = form(
    {
      label: t.action,
      class: 'question',
      submit: async (data) => {
        question = data;
        await ask();
      },
    },
    people.length > 1 &&
      field(t.who, {
        control: select(people, {
          value: who.peek(),
          onchange: (/** @type {any} */ event) => {
            who.value = event.target.value;
          },
        }),
      }),
    () => who.value !== 'everybody' && operationField,
    field(t.path, { name: 'path', value: asked.path, hint: t.pathHint, autofocus: true }),
    () =>
      who.value === 'accessor' &&
      field(t.accessorOf, { name: 'accessor', value: asked.accessor, hint: t.accessorHint }),
    () => who.value === 'policies' && policies.element,
  );
  if (asked.path) queueMicrotask(() => questions.requestSubmit());
  return h(
    'div',
    { class: 'stack wide' },
    questions,
    () => reviewed.value && section(t.whoCan(reviewed.value.path), pathAccess(reviewed.value.path)),
    () =>
      answer.value &&
      explained(answer.value.data, { warnings: answer.value.warnings, canEdit: can.edit && can.list, after: ask }),
  );
}
