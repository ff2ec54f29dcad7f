// Creates an emergency access with an administrator's policies, and shows its code once.

import { create, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { person } from '../../lib/session.js';
import { home } from '../../texts/home.js';
import { command } from '../command.js';
import { field } from '../fields.js';
import { ADMINISTRATOR, stored } from '../guides/items.js';
import { taskDialog } from '../people/task-dialog.js';
import { message } from '../states.js';
import { exactTime } from '../time.js';
import { valueRow } from '../value-row.js';
import { EMERGENCY, isWayBackIn } from './root-token.js';

const t = home.emergency;

/** An emergency access cannot have the policy `root`, or one that its creator lacks. */
async function policiesOfAccess() {
  const own = person.peek()?.policies ?? [];
  if (!own.includes('root')) return own;
  if (!(await stored(`sys/policies/acl/${ADMINISTRATOR}`))) throw new Error(t.noPolicy(ADMINISTRATOR));
  return [ADMINISTRATOR, 'default'];
}

export async function setUpEmergencyAccess() {
  const policies = await policiesOfAccess();
  await taskDialog(t.title, () => {
    const input = h('input', { type: 'text', autocomplete: 'off', required: true, value: 'administrators' });
    return {
      label: t.action,
      fields: [h('p', null, t.about(policies)), field(t.name, { control: input })],
      async perform() {
        const name = input.value.trim();
        // A write would end the code that somebody keeps in a safe.
        const [earlier, taken] = [await stored(EMERGENCY + name), new Error(t.taken(name))];
        if (earlier?.state === 'ready') throw taken;
        const path = EMERGENCY + name;
        const { code, expires } = (await (earlier ? write(path, { policies }) : create(path, { policies }, { taken })))
          .data;
        // The code is shown even if this check fails, because there is no second chance.
        const isReady = await isWayBackIn(name).catch(() => false);
        return () => [
          isReady ? message('good', t.done(exactTime(expires))) : message('warning', t.unchecked),
          h('p', null, t.keep),
          h('div', { 'data-shown-once': '' }, valueRow(t.code, code).element),
          h('p', null, t.use),
          command('coffer emergency login', t.command),
        ];
      },
    };
  });
}
