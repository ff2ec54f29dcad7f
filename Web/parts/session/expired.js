// When a session ends, a dialog logs in over the page. What somebody typed stays.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { go, hasDraft, refresh } from '../../lib/router.js';
import { forget, isExpired, person } from '../../lib/session.js';
import { effect } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { mayDiscard, openDialog } from '../dialog.js';
import { button } from '../fields.js';
import { loginForm, methods } from './login.js';

let isOpen = false;

export async function logInAgain() {
  if (isOpen || !person.peek()) return;
  isOpen = true;
  // Values that are on the screen are masked again.
  dispatchEvent(new Event('coffer-mask'));
  const hadDraft = hasDraft();
  const namespace = person.peek()?.namespace ?? '';
  const all = await methods(namespace);
  const hasWorked = await openDialog(
    texts.expired.title,
    (close) => {
      // The login may also happen in another tab.
      effect(() => void (isExpired.value || queueMicrotask(() => close(true))));
      const leave = async () => (!hadDraft || (await mayDiscard())) && close(false);
      return [
        h('p', null, texts.expired.text),
        loginForm({ methods: all, namespace, isDialog: true, done: () => close(true) }),
        h('div', null, button(texts.expired.leave, leave, { kind: 'quiet' })),
      ];
    },
    { isFirm: true },
  );
  isOpen = false;
  if (hasWorked && !hasDraft()) refresh();
  if (!hasWorked && isExpired.peek()) {
    forget();
    await go(href('login'));
  }
}
