// Writes the values of an old version as the next one.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { go } from '../../lib/router.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';
import { openDialog } from '../dialog.js';
import { button, form } from '../fields.js';
import { toast } from '../toast.js';
import { diff } from './diff.js';
import { readSecret, writeSecret } from './kv.js';

const t = secrets.compare;

/** @param {import('./kv.js').Secret} secret @param {number} version */
export async function restore(secret, version) {
  const [{ values }, newest] = await Promise.all([readSecret(secret, { version }), readSecret(secret)]);
  if (!values) throw new Error(t.unreadable(version));
  void openDialog(
    t.restore(version),
    (close) => [
      h('p', null, t.restoreHint(newest.version + 1)),
      diff(newest.values ?? {}, values),
      form({
        label: t.restore(version),
        more: button(texts.cancel, () => close()),
        submit: async () => {
          if (!(await readSecret(secret, { version })).values) throw new Error(t.unreadable(version));
          if ((await readSecret(secret)).version !== newest.version)
            throw new Error(texts.changedMeanwhile(secret.name));
          await writeSecret(secret, values, newest.version);
          close();
          toast(t.restored(version));
          await go(href(`secrets/${secret.full}`));
        },
      }),
    ],
    { kind: 'wide' },
  );
}
