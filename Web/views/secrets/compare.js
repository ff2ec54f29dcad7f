// An address in bookmarks. It leads to the grid of the two paths that it names.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { go } from '../../lib/router.js';
import { gridAddress } from '../../parts/secrets/environments.js';

export const path = 'tools/compare';

/** @param {{ place: import('../../lib/paths.js').Place }} shown */
export function render({ place: { query } }) {
  const paths = ['left', 'right'].flatMap((side) => query.get(side) || []);
  void go(paths.length ? gridAddress(paths) : href('secrets/'), { replace: true });
  return h('div');
}
