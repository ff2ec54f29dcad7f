// The tab Access of a secret: who can read it, and through what.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { secrets } from '../../texts/secrets.js';
import { pathAccess } from '../policies/path-access.js';
import { apiPath } from './kv.js';

/** @param {import('./kv.js').Secret} secret */
export const secretAccess = (secret) =>
  h(
    'div',
    { class: 'stack' },
    h('p', null, h('a', { href: href('access/map', { path: secret.full }) }, secrets.panels.everyWay)),
    pathAccess(apiPath(secret, 'data')),
  );
