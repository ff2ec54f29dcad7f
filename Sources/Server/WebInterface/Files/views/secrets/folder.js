// A folder of secrets. The tree beside it shows what is inside.

import { href } from '../../lib/paths.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { rights } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { browse } from '../../parts/secrets/browse.js';
import { command } from '../../parts/command.js';
import { button, linkButton } from '../../parts/fields.js';
import { mayCreate } from '../../parts/secrets/kv.js';
import { forgetMounts, mounts } from '../../parts/mounts/mounts.js';
import { pathTitle } from '../../parts/secrets/path-title.js';
import { empty } from '../../parts/states.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';

export const path = 'secrets/**/';
export const layout = browse;

const t = secrets.folder;

/** @param {import('../../lib/paths.js').Place} place */
export const title = ({ rest }) => rest || texts.areas.secrets;

/** @param {import('../../lib/paths.js').Place} place */
export async function load({ rest }) {
  const hasSecrets = (await mounts()).some(({ type }) => type === 'kv' || type === 'generic');
  const canEnable = !hasSecrets && (await rights({ enable: ['sys/mounts/secret', 'create', 'update'] })).enable;
  return { hasSecrets, canEnable, canCreate: rest !== '' && (await mayCreate(rest)) };
}

function lookAgain() {
  forgetMounts();
  refresh();
}

/** @param {{ place: import('../../lib/paths.js').Place, data: Awaited<ReturnType<typeof load>> }} shown */
export function render({ place: { rest }, data }) {
  const { hasSecrets, canEnable } = data;
  if (!rest) {
    return h(
      'div',
      { class: 'page' },
      empty({
        icon: 'key',
        isPage: true,
        title: hasSecrets ? t.choose : canEnable ? t.noEngine : t.noMount,
        text: hasSecrets ? t.chooseHint : canEnable ? t.noEngineHint : t.noMountHint,
        action: canEnable && [command(t.enable, texts.frame.command), button(t.lookAgain, lookAgain)],
      }),
    );
  }
  return h(
    'div',
    { class: 'page' },
    h('header', { class: 'head' }, h('div', { class: 'titles' }, pathTitle(rest))),
    empty({
      icon: 'folder',
      title: t.choose,
      text: t.folderHint,
      action:
        data.canCreate &&
        linkButton(t.create, href(`secrets/${rest}`, { new: '' }), { kind: 'primary', icon: icon('plus') }),
    }),
  );
}
