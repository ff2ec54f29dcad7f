// One guide.

import { ca } from '../../parts/guides/ca.js';
import { kubernetes } from '../../parts/guides/kubernetes.js';
import { postgresql } from '../../parts/guides/postgresql.js';
import { removeAbandonedTrials } from '../../parts/guides/probe.js';
import { secret } from '../../parts/guides/secret.js';
import { sso } from '../../parts/guides/sso.js';
import { wizard } from '../../parts/guides/wizard.js';
import { page } from '../../parts/page.js';
import { guides as t } from '../../texts/guides.js';
import * as absent from '../absent.js';

/** @typedef {import('../../lib/paths.js').Place} Place */

export const path = 'setup/guides/:id';

/** @param {Place} place */
const guideAt = (place) => [secret, kubernetes, sso, postgresql, ca].find(({ id }) => id === place.params.id);

/** @param {Place} place */
export function title(place) {
  const guide = guideAt(place);
  return guide ? t[guide.id].title : absent.title();
}

/** @param {{ place: Place }} shown */
export function render({ place }) {
  const guide = guideAt(place);
  if (!guide) return absent.render();
  // The next visit tries again.
  removeAbandonedTrials().catch(() => {});
  return page(
    { title: title(place), about: t[guide.id].about, above: [[t.title, 'setup/guides']], isNarrow: true },
    wizard(guide),
  );
}
