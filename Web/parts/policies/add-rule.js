// Adds a rule to the end of a policy, after showing how the policy changes.

import { list } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { rights } from '../../lib/rights.js';
import { effect, signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { access } from '../../texts/access.js';
import { openDialog } from '../dialog.js';
import { button, field, form, select } from '../fields.js';
import { requireConsent } from '../ownership/owners.js';
import { readPolicy, replacePolicy } from './policy-editor.js';
import { concerned } from './policy-holders.js';
import { holdersPath, review } from './review.js';
import { isJSON, withRule } from './rule-text.js';
import { message } from '../states.js';
import { toast } from '../toast.js';

const t = access.explain;

/**
 * @param {string} rule
 * @param {string[]} known the policies of the person who needs the rule: they come first
 * @param {() => unknown} [after]
 */
export async function addRule(rule, known, after) {
  const all = await changeablePolicies();
  /** @type {[string, string][]} */
  const choices = all.map((name) => [name, known.includes(name) ? t.held(name) : name]);
  choices.sort(([one], [other]) => Number(known.includes(other)) - Number(known.includes(one)));
  await openDialog(
    t.add,
    (close) => {
      if (!all.length) return message('info', t.noPolicies);
      const chosen = signal('');
      const text = signal('');
      effect(() => {
        const name = chosen.value;
        text.value = '';
        if (!name) return;
        void readPolicy(name).then((found) => {
          if (chosen.peek() === name) text.value = found ?? '';
        });
      });
      return form(
        {
          label: t.addAction,
          more: button(texts.cancel, () => close()),
          submit: async () => {
            const name = chosen.peek();
            if (!name) throw new Error(t.noChoice);
            const before = await readPolicy(name);
            if (before === null) throw new Error(texts.changedMeanwhile(name));
            if (isJSON(before)) throw new Error(t.isJSON);
            const extended = withRule(before, rule);
            await requireConsent([{ path: `sys/policies/acl/${name}`, body: { policy: extended } }]);
            await replacePolicy(name, before, extended);
            close();
            await after?.();
            toast(access.policies.saved(name), async () => {
              await replacePolicy(name, extended, before);
              await after?.();
            });
          },
        },
        field(t.addTo, {
          control: select([['', t.choose], ...choices], {
            onchange: (/** @type {any} */ event) => {
              chosen.value = event.target.value;
            },
          }),
          hint: t.addHint,
        }),
        () => chosen.value && consequences(chosen.value, known),
        h('div', { class: 'diff' }, () => {
          // The end of the policy shows where the rule goes.
          const end = text.value.trimEnd().split('\n').slice(-4);
          const line = (/** @type {string} */ sign, /** @type {string} */ content) =>
            h('span', { class: sign ? 'line added' : 'line', 'data-sign': sign }, h('span', null, content || ' '));
          return h(
            'div',
            { class: 'lines' },
            ...(text.value ? [...end, ''].map((one) => line('', one)) : []),
            ...rule
              .trim()
              .split('\n')
              .map((one) => line('+', one)),
          );
        }),
      );
    },
    { kind: 'wide' },
  );
}

async function changeablePolicies() {
  const names = (await list('sys/policies/acl', { quiet: true })).filter((name) => name !== 'root');
  const can = await Promise.all(
    names.map((name) =>
      rights({ read: [`sys/policies/acl/${name}`, 'read'], edit: [`sys/policies/acl/${name}`, 'update'] }),
    ),
  );
  return names.filter((_, index) => can[index].read && can[index].edit);
}

/** @param {string} name @param {string[]} known */
const consequences = (name, known) => [
  name === 'default' && message('warning', t.isDefault),
  !known.includes(name) && message('warning', t.notHeld),
  review(
    { path: holdersPath(name), forbidden: t.gainUnknown },
    (/** @type {import('./policy-holders.js').Holders} */ answer) => concerned(answer, t.gain),
  ),
];
