// Links to the guides that this person can follow.

import { h } from '../../lib/dom.js';
import { mountIcon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { guides } from '../../texts/guides.js';
import { loaded } from '../forms/loaded.js';

/** @typedef {import('../../lib/dom.js').Child} Child */
/** @typedef {'secret' | 'kubernetes' | 'sso' | 'postgresql' | 'ca'} GuideId */

/** The path stands for all that a guide writes. @type {[id: GuideId | 'colleague', type: string, path: string][]} */
const CARDS = [
  ['secret', 'kv', 'sys/mounts/secret'],
  ['kubernetes', 'kubernetes', 'auth/kubernetes/role/new'],
  ['colleague', 'userpass', 'identity/entity'],
  ['sso', 'oidc', 'auth/oidc/role/people'],
  ['postgresql', 'database', 'database/roles/new'],
  ['ca', 'pki', 'pki/roles/web'],
];

/** @param {Child} [otherwise] for people who can follow none */
export const guideCards = (otherwise) =>
  loaded(allowedGuides, (allowed) => (allowed.length ? h('div', { class: 'cards' }, allowed.map(card)) : otherwise));

export async function allowedGuides() {
  const can = await rights(Object.fromEntries(CARDS.map(([id, , path]) => [id, [path, 'create', 'update']])));
  return CARDS.filter(([id]) => can[id]);
}

/** @param {(typeof CARDS)[number][0]} id */
export const addressOfGuide = (id) =>
  id === 'colleague' ? href('access/people', { add: '' }) : href(`setup/guides/${id}`);

/** @param {(typeof CARDS)[number]} guide */
function card([id, type]) {
  const { title, about } = guides[id];
  return h(
    'a',
    { class: 'card tiled', href: addressOfGuide(id) },
    h('span', { class: 'tile' }, mountIcon(type)),
    h('b', null, title, h('span', { class: 'hidden-text' }, ': ')),
    h('span', { class: 'muted' }, about),
  );
}
