// Adds a rule to the end of a policy, after showing how the policy changes.

import { list } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { effect, signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { access } from '../../texts/access.js';
import { openDialog } from '../dialog.js';
import { button, field, form, select } from '../fields.js';
import { readPolicy, replacePolicy, writePolicy } from './policy-editor.js';
import { message } from '../states.js';
import { toast } from '../toast.js';

const t = access.explain;

/**
 * @param {string} rule
 * @param {string[]} known the policies of the person who needs the rule: they come first
 * @param {() => unknown} [after]
 */
export async function addRule(rule, known, after) {
  const all = (await list('sys/policies/acl', { quiet: true })).filter((name) => name !== 'root');
  const names = [
    ...all.filter((name) => known.includes(name) && name !== 'default'),
    ...all.filter((name) => !known.includes(name) || name === 'default'),
  ];
  await openDialog(
    t.add,
    (close) => {
      if (!names.length) return message('info', t.noPolicies);
      const chosen = signal(names[0]);
      const text = signal('');
      effect(() => {
        const name = chosen.value;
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
            const before = await readPolicy(name);
            if (before === null) throw new Error(texts.changedMeanwhile(name));
            const extended = `${before.trimEnd()}\n\n${rule.trim()}\n`;
            await writePolicy(name, extended);
            close();
            await after?.();
            toast(access.policies.saved(name), async () => {
              await replacePolicy(name, extended, before);
              await after?.();
            });
          },
        },
        field(t.addTo, {
          control: select(
            names.map((name) => [name, name]),
            {
              value: names[0],
              onchange: (/** @type {any} */ event) => {
                chosen.value = event.target.value;
              },
            },
          ),
          hint: t.addHint,
        }),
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
