// The difference between two versions, and a way back to the older one.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { browse } from '../../parts/secrets/browse.js';
import { diff } from '../../parts/secrets/diff.js';
import { button, linkButton } from '../../parts/fields.js';
import { readSecret, secretAt, secretNeeds } from '../../parts/secrets/kv.js';
import { pathTitle } from '../../parts/secrets/path-title.js';
import { restore } from '../../parts/secrets/restore.js';
import { authorsOf } from '../../parts/secrets/summaries.js';
import { empty } from '../../parts/states.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';

export const path = 'secrets/**?compare';
export const layout = browse;
/** @param {import('../../lib/paths.js').Place} place */
export const title = ({ rest }) => rest;

const t = secrets.compare;

/** @param {import('../../lib/paths.js').Place} place */
export const needs = async ({ rest }) => secretNeeds(await secretAt(rest));

/** @param {import('../../lib/paths.js').Place} place @param {AbortSignal} signal */
export async function load({ rest, query }, signal) {
  const secret = await secretAt(rest);
  const [from, to] = (query.get('compare') ?? '').split('..');
  const [before, after, newest] = await Promise.all(
    [from, to, ''].map((version) => readSecret(secret, { version, signal })),
  );
  // A version that is no longer kept does not tell its number.
  const numbers = [before.version || Number(from), after.version || Number(to)];
  return { secret, numbers, before, after, newest, authors: await authorsOf(secret) };
}

/** @param {{ data: Awaited<ReturnType<typeof load>>, can: Record<string, boolean> }} shown */
export function render({ data: { secret, numbers, before, after, newest, authors }, can }) {
  const address = href(`secrets/${secret.full}`);
  const isComplete = before.values && after.values;
  return h(
    'div',
    { class: 'page' },
    h(
      'header',
      { class: 'head' },
      h(
        'div',
        { class: 'titles' },
        pathTitle(secret.full),
        h('div', { class: 'muted' }, t.versions(numbers[0], numbers[1], authors)),
      ),
      h(
        'div',
        { class: 'actions bar' },
        isComplete &&
          can.update &&
          before.version < newest.version &&
          button(t.restore(before.version), () => restore(secret, before.version), {
            icon: icon('history'),
            kind: 'primary',
          }),
        linkButton(texts.back, address),
      ),
    ),
    isComplete
      ? diff(before.values ?? {}, after.values ?? {})
      : empty({ icon: 'trash', title: t.incomplete, text: t.incompleteHint, action: linkButton(texts.back, address) }),
  );
}
