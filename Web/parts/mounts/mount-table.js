// The page with all secrets engines or all auth methods, and the page that enables one.

import { h } from '../../lib/dom.js';
import { icon, mountIcon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { may } from '../../lib/rights.js';
import { go } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { forms } from '../../texts/forms.js';
import { setup } from '../../texts/setup.js';
import { linkButton } from '../fields.js';
import { filterBox, fits } from '../filter.js';
import { formDialog } from '../forms/form-dialog.js';
import { ANY_NAME } from '../forms/subject.js';
import { page } from '../page.js';
import { empty } from '../states.js';
import { table } from '../table.js';
import { toast } from '../toast.js';
import { entriesOf, mountHref, mountsChanged, typeName } from './mount-classes.js';
import { offer } from './offer.js';
import { registeredPlugins } from './plugins.js';

/** @typedef {import('./mount-classes.js').MountClass} MountClass */
/** @typedef {import('./mount-classes.js').Entry} Entry */
/** @typedef {import('../../lib/paths.js').Place} Place */

const t = setup.mounts;

/** The login page has a form for these. */
const FOR_PEOPLE = ['userpass', 'oidc', 'ldap'];

/** @param {MountClass} mountClass */
export const tableView = (mountClass) => ({
  title: () => mountClass.texts.title,
  /** @param {Place} place @param {AbortSignal} signal */
  load: ({ query }, signal) =>
    Promise.all([
      entriesOf(mountClass, signal),
      may(`${mountClass.table}/${ANY_NAME}`, mountClass.isSudo, 'update'),
      query.has('new') ? registeredPlugins(mountClass, signal) : [],
    ]),
  /** @param {{ place: Place, data: [Entry[], boolean, string[]] }} shown */
  render: ({ place, data: [all, canEnable, plugins] }) =>
    place.query.has('new') && canEnable ? catalogue(mountClass, all, plugins) : overview(mountClass, all, canEnable),
});

/** @param {MountClass} mountClass @param {Entry[]} all @param {boolean} canEnable */
function overview(mountClass, all, canEnable) {
  const { title, about, enable } = mountClass.texts;
  const filter = signal('');
  const typeOf = (/** @type {Entry} */ mount) => typeName(mountClass, mount);
  return page(
    {
      title,
      about,
      actions: [
        canEnable && linkButton(enable, href(mountClass.address, { new: '' }), { kind: 'primary', icon: icon('plus') }),
      ],
    },
    h('div', { class: 'toolbar' }, filterBox(filter, forms.filter(title))),
    table({
      rows: () => all.filter((mount) => fits(filter.value, [mount.name, mount.type, typeOf(mount), mount.description])),
      empty: empty({ icon: 'search', title: all.length ? forms.noMatch : forms.none }),
      columns: [
        {
          label: t.path,
          sort: ({ name }) => name,
          content: ({ name, type, config }) =>
            h(
              'span',
              { class: 'row' },
              h('span', { class: 'tile' }, mountIcon(type)),
              h('a', { href: mountHref(mountClass, name) }, name),
              mountClass.name === 'auth' &&
                config.listing_visibility === 'unauth' &&
                h('span', { class: 'badge good' }, t.visible),
            ),
        },
        { label: t.type, sort: typeOf, content: typeOf },
        {
          label: t.description,
          sort: ({ description }) => description,
          content: ({ description }) => description || '–',
        },
      ],
    }),
  );
}

/** @param {MountClass} mountClass @param {Entry[]} all @param {string[]} plugins */
function catalogue(mountClass, all, plugins) {
  const { texts, address, table: path } = mountClass;
  /** @param {string} type @param {string} usualPath @param {string} title @param {string} about */
  const enable = async (type, usualPath, title, about) => {
    const isForPeople = mountClass.name === 'auth' && FOR_PEOPLE.includes(type);
    const result = await formDialog(
      t.enableTitle(title),
      {
        path: `${path}/{name}`,
        isNew: true,
        label: t.enable,
        naming: { label: t.path, help: texts.pathHint },
        usual: ['description'],
        omit: ['type'],
        preset: {
          type,
          name: all.some(({ name }) => name === usualPath) ? '' : usualPath,
          ...(isForPeople && { listing_visibility: 'unauth' }),
        },
      },
      about,
    );
    if (!result) return;
    const name = result.path.slice(path.length + 1);
    mountsChanged();
    await go(mountHref(mountClass, name));
    toast(t.enabled(name));
  };
  return page(
    { title: texts.enable, about: t.chooseType, above: [[texts.title, address]] },
    h(
      'div',
      { class: 'cards' },
      Object.entries(texts.types).map(([type, [title, about]]) => {
        const [family] = type.split('-');
        return offer(mountIcon(family), title, about, () => enable(type, family, title, about));
      }),
      plugins.map((name) =>
        offer(mountIcon('plugin'), name, setup.plugins.about, () => enable(name, name, name, setup.plugins.about)),
      ),
    ),
  );
}
