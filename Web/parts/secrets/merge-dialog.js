// Asks about fields that two people changed at the same time.

import { h } from '../../lib/dom.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';
import { openDialog } from '../dialog.js';
import { button, form } from '../fields.js';
import { maskedValue } from '../value.js';

const t = secrets.merge;

/**
 * @param {{ values: Record<string, any>, conflicts: string[] }} merged
 * @param {Record<string, any>} mine
 * @param {Record<string, any>} theirs
 * @param {string} by who has saved `theirs`; empty if that is unknown
 * @returns {Promise<Record<string, any> | undefined>} the values to save
 */
export function chooseSides({ values, conflicts }, mine, theirs, by) {
  return openDialog(
    t.title,
    (close) => {
      const shown = /** @type {import('../value.js').Value[]} */ ([]);
      const side = (
        /** @type {string} */ name,
        /** @type {string} */ id,
        /** @type {string} */ label,
        /** @type {Record<string, any>} */ from,
      ) => {
        const value = Object.hasOwn(from, name) ? maskedValue(from[name]) : null;
        if (value) shown.push(value);
        return h(
          'label',
          { class: 'row fixed' },
          h('input', { type: 'radio', name: `side ${name}`, value: id, checked: id === 'mine' }),
          h('span', { class: 'side' }, label),
          h('span', { class: 'grow' }, value ?? h('span', { class: 'muted' }, t.removed)),
        );
      };
      return form(
        {
          label: t.save,
          more: [
            button(texts.value.showAll, () => shown.forEach((value) => value.show(!value.isShown))),
            button(texts.cancel, () => close(), { kind: 'quiet' }),
          ],
          submit: (data) => {
            const result = { ...values };
            for (const name of conflicts) {
              const from = data[`side ${name}`] === 'mine' ? mine : theirs;
              if (Object.hasOwn(from, name)) result[name] = from[name];
              else delete result[name];
            }
            close(result);
          },
        },
        h('p', null, t.text(by)),
        ...conflicts.map((name) =>
          h(
            'fieldset',
            { class: 'choice' },
            h('legend', null, name),
            side(name, 'mine', t.mine, mine),
            side(name, 'theirs', t.theirs, theirs),
          ),
        ),
      );
    },
    { kind: 'wide' },
  );
}
