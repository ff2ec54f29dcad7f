// A folder of secrets. The top one lists the engines.

import { href } from '../../lib/paths.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { rights } from '../../lib/rights.js';
import { go } from '../../lib/router.js';
import { computed, untracked } from '../../lib/signals.js';
import { browse } from '../../parts/secrets/browse.js';
import { engineDescription, engineList, engineType } from '../../parts/secrets/engine-list.js';
import { field, form, linkButton } from '../../parts/fields.js';
import { allowedAreas } from '../../parts/frame/areas.js';
import { environmentsAmong } from '../../parts/secrets/environments.js';
import { actionsFor, folderTable } from '../../parts/secrets/folder-table.js';
import { isKeyValue, mayCreate, secretAt } from '../../parts/secrets/kv.js';
import { menu } from '../../parts/menu.js';
import { forgetMounts, mounts } from '../../parts/mounts/mounts.js';
import { pathTitle } from '../../parts/secrets/path-title.js';
import { secretTree } from '../../parts/secrets/secret-tree.js';
import { empty, failure, message } from '../../parts/states.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';

export const path = 'secrets/**/';
export const layout = browse;

const t = secrets.folder;

/** @param {import('../../lib/paths.js').Place} place */
export const title = ({ rest }) => rest || texts.areas.secrets;

/** @param {import('../../lib/paths.js').Place} place */
export async function load({ rest }) {
  const tree = secretTree();
  // Somebody may have enabled the first engine just now.
  if (!(await mounts()).some(isKeyValue)) forgetMounts();
  await tree.start();
  if (!tree.mountOf(rest)) {
    const [{ canEnable }, areas] = await Promise.all([
      rights({ canEnable: ['sys/mounts/secret', 'create', 'update'] }),
      allowedAreas(),
    ]);
    const allowed = areas.flatMap(({ pages }) => pages.map((page) => page.path));
    // The path of a mount can have several segments.
    return { engines: (await mounts()).filter((mount) => mount.path.startsWith(rest)), canEnable, allowed };
  }
  if (!tree.folders.get(rest)?.isLoading) void tree.load(rest);
  return { folder: await secretAt(rest), canCreate: await mayCreate(rest) };
}

/** @param {{ place: import('../../lib/paths.js').Place, data: Awaited<ReturnType<typeof load>> }} shown */
export function render({ place: { rest }, data: { engines, canEnable, allowed, folder, canCreate } }) {
  if (!folder) {
    if (!rest || engines.some((mount) => isKeyValue(mount) || mount.plugin))
      return engineList(engines, canEnable, allowed);
    const action = linkButton(t.allEngines, href('secrets/'));
    return h('div', { class: 'page' }, empty({ icon: 'search', isPage: true, title: t.noEngine, action }));
  }
  const tree = secretTree();
  const listing = () => {
    void tree.changes.value;
    return tree.folders.get(rest) ?? { names: [], isLoading: true };
  };
  const names = computed(() => listing().names);
  const hasNames = computed(() => names.value.length > 0);
  const hasSecrets = computed(() => names.value.some((name) => !name.endsWith('/')));
  const isComparable = computed(() => environmentsAmong(names.value).length > 0);
  const byName = () =>
    form(
      {
        label: t.open,
        kind: '',
        class: 'stack filter',
        submit: ({ name }) => go(href(`secrets/${rest}${name.trim()}`)),
      },
      field(t.known, { name: 'name', required: true }),
    );
  return h(
    'div',
    { class: 'page' },
    h(
      'header',
      { class: 'head' },
      h(
        'div',
        { class: 'titles' },
        pathTitle(rest),
        h(
          'div',
          { class: 'muted row' },
          h('span', { class: 'badge' }, engineType(folder.mount)),
          engineDescription(folder.mount),
        ),
      ),
      h(
        'div',
        { class: 'actions bar' },
        () =>
          isComparable.value && linkButton(t.grid, href(`secrets/${rest}`, { grid: '' }), { icon: icon('exchange') }),
        canCreate &&
          linkButton(t.create, href(`secrets/${rest}`, { new: '' }), { kind: 'primary', icon: icon('plus') }),
        () => hasNames.value && menu({ name: t.actions, items: () => actionsFor([rest]) }),
      ),
    ),
    () => {
      const { error, isDenied, isLoading } = listing();
      if (error) return failure(error, () => tree.load(rest));
      if (isDenied) return [message('info', t.noList), untracked(byName)];
      return !isLoading && !hasNames.value && empty({ icon: 'folder', title: t.empty, text: canCreate && t.emptyHint });
    },
    () => {
      // A list of folders has fewer columns.
      void hasSecrets.value;
      return hasNames.value && untracked(() => folderTable(folder, names));
    },
  );
}
