// A link that shows a secret once.

import { write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { inventories } from '../../texts/inventories.js';
import { copyButton } from '../clipboard.js';
import { openDialog } from '../dialog.js';
import { button, errorText, field, form, select } from '../fields.js';
import { message } from '../states.js';

/** @typedef {{ link: string, problem: string }} Made `problem` says why the server does not track the link. */

const t = inventories.share;

/** @param {string} path with its mount @param {Record<string, unknown>} values */
export function share(path, values) {
  const names = Object.keys(values);
  const made = signal(/** @type {Made | null} */ (null));
  const submit = async (/** @type {Record<string, string>} */ { what, ttl, recipient }) => {
    const name = what ? names[Number(what)] : undefined;
    const body = name === undefined ? values : { [name]: values[name] };
    const { token } = (await write('sys/wrapping/wrap', body, { wrapTTL: ttl })).wrap_info;
    const description = t.description(path, name, recipient.trim());
    const problem = await write('sys/wrapping/shares', { token, description }).then(() => '', errorText);
    // Browsers never send what follows `#`.
    made.value = { link: `${location.origin}${href('open')}#${token}`, problem };
  };
  /** @type {[string, string][]} */
  const choices = names.map((name, index) => [String(index), name]);
  return openDialog(
    t.title,
    (close) => () =>
      made.value
        ? result(made.value, close)
        : [
            h('p', null, t.hint(path)),
            form(
              { label: t.create, more: button(texts.cancel, () => close()), submit },
              names.length > 1 && field(t.what, { control: select([['', t.allFields], ...choices], { name: 'what' }) }),
              field(t.validFor, { control: select(Object.entries(t.lifetimes), { name: 'ttl', value: '1h' }) }),
              field(t.recipient, { name: 'recipient', hint: t.recipientHint, maxlength: 100 }),
            ),
          ],
  );
}

/** @param {Made} made @param {() => void} close */
function result({ link, problem }, close) {
  const isCopied = signal(false);
  const take = () => {
    isCopied.value = true;
    return link;
  };
  return [
    message('good', t.ready),
    problem && message('warning', t.untracked(problem)),
    h(
      'div',
      { class: 'row', 'data-shown-once': () => !isCopied.value },
      copyButton(take, t.link, { label: t.copy, kind: 'primary', autofocus: true }),
      button(texts.close, () => close()),
    ),
    !problem &&
      h(
        'p',
        { class: 'muted' },
        t.later,
        ' ',
        h('a', { href: href('inventory/shares') }, inventories.shares.title),
        '.',
      ),
  ];
}
