// Does something with many secrets, and shows what became of each.

import { h, listen } from '../../lib/dom.js';
import { signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { tools } from '../../texts/secret-tools.js';
import { inBatches } from '../batches.js';
import { openDialog } from '../dialog.js';
import { button, errorText } from '../fields.js';
import { message } from '../states.js';
import { table } from '../table.js';
import { toast } from '../toast.js';
import { secretTree } from './secret-tree.js';

/** @typedef {{ text: string, warning?: string }} Success */
/** @typedef {{ path: string, kind: 'error' | 'warning' | 'good', text: string }} Result */

const t = tools.bulk;

/**
 * @param {string} title
 * @param {import('./walk.js').Walk} walk
 * @param {(path: string) => Promise<Success>} action
 * @param {Map<string, string>} [obstacles] the secrets that the person was told would stay, with the reasons
 * @returns {Promise<boolean>} whether it has worked for all, once the person has seen the results
 */
export async function runForEach(title, { found, denied }, action, obstacles) {
  const stop = new AbortController();
  const count = signal(0);
  const results = signal(/** @type {Result[] | null} */ (null));
  let closeDialog = () => {};
  let isOpen = true;
  const closed = openDialog(
    title,
    (close) => {
      closeDialog = close;
      listen(window, 'beforeunload', (event) => results.peek() || event.preventDefault());
      // The session has ended, and the next one may be somebody else's.
      listen(window, 'coffer-mask', () => stop.abort());
      return () =>
        results.value
          ? report(results.value, close)
          : [
              h('progress', { max: found.length, value: () => count.value, 'aria-label': title }),
              h(
                'div',
                { class: 'row' },
                button(t.stop, () => stop.abort()),
                () => t.progress(count.value, found.length),
              ),
            ];
    },
    { kind: 'wide' },
  ).then(() => {
    isOpen = false;
    stop.abort();
  });

  /** @param {string} path @returns {Promise<Result>} */
  const run = async (path) => {
    try {
      if (obstacles?.has(path)) return failed(path, obstacles.get(path) ?? '');
      const { text, warning } = await action(path);
      return warning ? { path, kind: 'warning', text: `${text}. ${warning}` } : { path, kind: 'good', text };
    } catch (error) {
      return failed(path, errorText(error));
    } finally {
      count.value += 1;
    }
  };
  const done = await inBatches(found, run, stop.signal);
  const all = [
    ...denied.map((path) => failed(path, t.noList)),
    ...found.map((path, index) => done[index] ?? failed(path, t.stopped)),
  ];
  if (all.length === 1 && all[0].kind === 'good') {
    closeDialog();
    toast(all[0].text);
  } else if (isOpen) results.value = all;
  else await openDialog(title, (close) => report(all, close), { kind: 'wide' });
  await closed;
  await secretTree().refreshAll();
  return all.every(({ kind }) => kind !== 'error');
}

/** @param {string} path @param {string} text @returns {Result} */
const failed = (path, text) => ({ path, kind: 'error', text });

/** Problems come first. @param {Result[]} results @param {() => void} close */
function report(results, close) {
  const groups = ['error', 'warning', 'good'].map((wanted) => results.filter(({ kind }) => kind === wanted));
  const failures = groups[0].length;
  return [
    h(
      'div',
      { class: 'row fixed' },
      h(
        'div',
        { class: 'grow', role: 'alert' },
        message(failures ? 'warning' : 'good', t.summary(results.length - failures, failures)),
      ),
      button(texts.close, () => close(), { autofocus: true }),
    ),
    table({
      rows: groups.flat(),
      columns: [
        { label: t.secret, sort: ({ path }) => path, content: ({ path }) => path },
        {
          label: t.result,
          content: ({ kind }) => h('span', { class: `badge ${kind}` }, kind === 'error' ? t.notDone : t.done),
        },
        { label: t.details, content: ({ text }) => text },
      ],
    }),
  ];
}
