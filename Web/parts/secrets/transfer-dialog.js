// Asks where secrets and folders are to be copied or moved, and says what that will do.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { may } from '../../lib/rights.js';
import { go, place, refresh } from '../../lib/router.js';
import { effect, onEnd, signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { tools } from '../../texts/secret-tools.js';
import { confirm } from '../confirm.js';
import { openDialog } from '../dialog.js';
import { button, check, form } from '../fields.js';
import { message } from '../states.js';
import { runForEach } from './bulk-run.js';
import { secretAt } from './kv.js';
import { areNotable, lossesOf, lossesView, obstaclesOf, obstaclesView } from './losses.js';
import { pathField } from './path-field.js';
import { secretTree } from './secret-tree.js';
import { planTransfer, transfer } from './transfer.js';
import { secretsIn } from './walk.js';

const t = tools.transfer;

/**
 * The start of the old paths, and what replaces it.
 * @param {string[]} paths in one folder
 * @param {string} parent that folder
 * @param {string} typed
 * @returns {[from: string, to: string]}
 */
export function prefixes(paths, parent, typed) {
  const asFolder = typed.endsWith('/') ? typed : `${typed}/`;
  if (paths.length > 1) return [parent, asFolder];
  if (paths[0].endsWith('/')) return [paths[0], asFolder];
  return [typed === asFolder ? parent : paths[0], typed];
}

/** @param {string[]} paths of secrets and folders in one folder @param {boolean} isMove */
export async function askToTransfer(paths, isMove) {
  const [first, walk, knowsLosers] = await Promise.all([
    secretAt(paths[0]),
    secretsIn(paths),
    may('sys/policies/who-can', true, 'read'),
  ]);
  const isSingle = paths.length === 1;
  const label = isMove ? t.move : t.copy;
  const title = `${label} ${tools.bulk.subject(paths, walk.found.length)}`;
  const withHistory = signal(true);
  /** @param {string} path @param {string} typed */
  const targetOf = (path, typed) => {
    const [from, to] = prefixes(paths, first.folder, typed);
    return to + path.slice(from.length);
  };
  /** @param {string} path @param {string} target */
  const isWithin = (path, target) => (path.endsWith('/') ? target.startsWith(path) : target === path);

  const options = () => ({ isMove, withHistory: withHistory.peek() });
  /** Why secrets have to stay, by their paths. */
  const obstacles = signal(/** @type {Map<string, string>} */ (new Map()));

  /** @type {string | undefined} */
  const chosen = await openDialog(title, (close) => {
    const { element, typed, error, read } = pathField(isSingle ? t.path : t.folder, {
      name: 'to',
      value: isSingle ? first.full : first.folder,
      hint: t.pathHint,
    });
    const left = new AbortController();
    onEnd(() => left.abort());
    const isStuck = signal(false);
    effect(() => {
      void [typed.value, withHistory.value];
      isStuck.value = false;
    });
    const submit = async () => {
      const to = read();
      if (!to) return;
      if (paths.some((path) => isWithin(path, targetOf(path, to)))) return void (error.value = t.samePlace);
      const wanted = options();
      const check = (/** @type {string} */ path) => planTransfer(path, targetOf(path, to), wanted);
      const stay = (obstacles.value = await obstaclesOf(walk.found, check, left.signal));
      const going = walk.found.filter((path) => !stay.has(path));
      isStuck.value = stay.size > 0 && going.length === 0;
      if (isStuck.peek() || left.signal.aborted) return;
      const losses = await lossesOf(isMove ? going : [], (path) => targetOf(path, to));
      // The answers take time, and are only about what the form had.
      if (left.signal.aborted || read() !== to || wanted.withHistory !== withHistory.peek()) return;
      const text = h('div', { class: 'stack' }, obstaclesView(stay), lossesView(losses));
      const action = stay.size ? t.others(label, going.length) : t.anyway;
      const question = { title, text, action, isDangerous: isMove, isWide: true, isDoubt: true };
      if ((stay.size === 0 && !areNotable(losses)) || (await confirm(question))) close(to);
    };
    const example = walk.found[0] ?? first.full;
    return form(
      { label, submit, more: button(texts.cancel, () => close()) },
      element,
      () =>
        targetOf(example, typed.value) !== example && h('code', null, `${example} → ${targetOf(example, typed.value)}`),
      first.isVersioned &&
        h(
          'div',
          null,
          check(t.history, { checked: true, onchange: () => (withHistory.value = !withHistory.peek()) }),
          () =>
            isMove && !withHistory.value
              ? message('warning', t.historyLost)
              : h('p', { class: 'hint' }, withHistory.value ? t.historyKept : t.currentOnly),
        ),
      () => secretTree().mountOf(`${typed.value}/`)?.type === 'cubbyhole' && message('warning', t.cubbyhole),
      walk.denied.length > 0 && message('warning', tools.bulk.partly(walk.denied)),
      message('info', isMove ? t.moveHint : t.copyHint),
      isMove && !knowsLosers && lossesView({ losers: new Map(), gaps: [tools.losses.forbidden] }),
      () => isStuck.value && h('div', { role: 'alert' }, obstaclesView(obstacles.value)),
    );
  });
  if (!chosen) return;
  const move = (/** @type {string} */ path) => transfer(path, targetOf(path, chosen), options());
  const hasWorked = await runForEach(title, walk, move, obstacles.peek());
  if (!hasWorked || place.peek().path !== `secrets/${first.full}`) return refresh();
  await go(href(`secrets/${targetOf(first.full, chosen)}`), { replace: isMove });
}
