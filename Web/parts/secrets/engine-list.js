// The secrets engines that a person can see.

import { h } from '../../lib/dom.js';
import { icon, mountIcon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';
import { linkButton } from '../fields.js';
import { filterBox, fits } from '../filter.js';
import { page, section } from '../page.js';
import { empty } from '../states.js';
import { holdsSecrets, isKeyValue } from './kv.js';

/** @typedef {import('../mounts/mounts.js').Mount} Mount */

const t = secrets.engines;
const BUILT_IN = ['sys/', 'identity/', 'agent-registry/'];

/** @param {Mount[]} mounts @param {boolean} canEnable @param {string[]} allowed the pages that the person may open */
export function engineList(mounts, canEnable, allowed) {
  const filter = signal('');
  const engines = mounts.filter(({ path }) => !BUILT_IN.includes(path));
  const hasSecrets = engines.some(isKeyValue);
  /** @param {string} title @param {Mount[]} members */
  const group = (title, members) =>
    members.length > 0 && section(title, h('div', { class: 'cards' }, members.map(card)));
  return page(
    {
      title: texts.areas.secrets,
      about: t.about,
      actions: [
        allowed.includes('inventory/old-secrets') &&
          linkButton(texts.pages['inventory/old-secrets'], href('inventory/old-secrets'), { icon: icon('clock') }),
        allowed.includes('inventory/unused') &&
          linkButton(texts.pages['inventory/unused'], href('inventory/unused'), { icon: icon('search') }),
        canEnable && linkButton(t.enable, href('setup/engines', { new: '' }), { icon: icon('plus') }),
      ],
    },
    !hasSecrets &&
      empty({
        icon: 'key',
        title: canEnable ? t.none : t.noneVisible,
        text: canEnable ? t.noneHint : t.noneVisibleHint,
        action: canEnable && linkButton(t.guide, href('setup/guides/secret'), { kind: 'primary' }),
      }),
    engines.length > 1 && filterBox(filter, t.filter),
    () => {
      const found = engines.filter((one) => fits(filter.value, [one.path, one.plugin ?? one.type, one.description]));
      if (engines.length && !found.length) return empty({ icon: 'search', title: secrets.folder.noMatch });
      return [
        group(t.stored, found.filter(holdsSecrets)),
        group(
          t.others,
          found.filter((one) => !holdsSecrets(one)),
        ),
      ];
    },
  );
}

/** @param {Mount} mount */
export const engineType = (mount) => (isKeyValue(mount) ? t.keyValue(mount.version) : (mount.plugin ?? mount.type));

/** @param {Mount} mount */
export const engineDescription = ({ type, description }) => (type === 'cubbyhole' ? t.cubbyhole : description);

/** @param {Mount} mount */
function card(mount) {
  const pages = { transit: 'tools/transit', plugin: `setup/engines/${mount.path}` };
  const elsewhere = pages[/** @type {keyof typeof pages} */ (mount.type)] ?? 'credentials/';
  return h(
    'a',
    { class: 'card tiled', href: href(holdsSecrets(mount) ? `secrets/${mount.path}` : elsewhere) },
    h('span', { class: 'tile' }, mountIcon(mount.type)),
    h('span', { class: 'row' }, h('b', null, mount.path), h('span', { class: 'badge' }, engineType(mount))),
    h('span', { class: 'muted' }, engineDescription(mount)),
  );
}
