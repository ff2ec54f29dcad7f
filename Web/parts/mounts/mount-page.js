// The page of one secrets engine or auth method.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { may } from '../../lib/rights.js';
import { setup } from '../../texts/setup.js';
import { button, linkButton } from '../fields.js';
import { inWords } from '../forms/durations.js';
import { facts, page, section } from '../page.js';
import { drawContents, loadContents } from './contents.js';
import { disable, move, tune } from './mount-actions.js';
import { entriesOf, isBuiltIn, mountHref, typeName } from './mount-classes.js';
import { absentPage } from './object-page.js';
import { drawPlugin, mayRestart, pluginFacts, restart } from './plugins.js';

/** @typedef {import('./mount-classes.js').MountClass} MountClass */
/** @typedef {import('../../lib/paths.js').Place} Place */
/** @typedef {Awaited<ReturnType<typeof load>>} Data */

const t = setup.mounts;

/** @param {MountClass} mountClass */
export const mountView = (mountClass) => ({
  title: (/** @type {Place} */ { rest }) => rest.slice(0, -1),
  load: (/** @type {Place} */ { rest }, /** @type {AbortSignal} */ signal) =>
    load(mountClass, rest.slice(0, -1), signal),
  render: (/** @type {{ data: Data }} */ { data }) => (data ? draw(mountClass, data) : absentPage()),
});

/** @param {MountClass} mountClass @param {string} name @param {AbortSignal} signal */
async function load(mountClass, name, signal) {
  const { table, isSudo } = mountClass;
  const [all, canTune, canMove, canDisable] = await Promise.all([
    entriesOf(mountClass, signal),
    may(`${table}/${name}/tune`, isSudo, 'update'),
    may('sys/remount', true, 'update'),
    may(`${table}/${name}`, isSudo, 'delete'),
  ]);
  const mount = all.find((entry) => entry.name === name);
  const canRestart = Boolean(mount?.plugin) && (await mayRestart());
  return mount && { mount, contents: await loadContents(mount), canTune, canMove, canDisable, canRestart };
}

/** The page on which people use an engine. @param {import('./mount-classes.js').Entry} mount */
function useOf({ type, path }) {
  if (type === 'kv') return linkButton(t.openSecrets, href(`secrets/${path}`), { kind: 'primary' });
  return type === 'transit'
    ? linkButton(t.useKeys, href('tools/transit'))
    : linkButton(t.getCredentials, href('credentials/'));
}

/** @param {MountClass} mountClass @param {NonNullable<Data>} data */
function draw(mountClass, { mount, contents, canTune, canMove, canDisable, canRestart }) {
  const { name, description, accessor, config } = mount;
  const isOwn = !isBuiltIn(mount);
  const ttl = (/** @type {number} */ seconds) => seconds > 0 && inWords(seconds);
  return page(
    {
      title: name,
      above: [[mountClass.texts.title, mountClass.address]],
      about: [typeName(mountClass, mount), description].filter(Boolean).join(' · '),
      actions: [
        isOwn && mountClass.name === 'secret' && !mount.plugin && useOf(mount),
        canRestart && button(setup.plugins.restart, () => restart(mount)),
        canTune &&
          (isOwn || mount.type === 'token') &&
          button(t.tune, () => tune(mountClass, mount), { icon: icon('settings') }),
        canMove && isOwn && button(t.move, () => move(mountClass, mount)),
        canDisable && isOwn && button(t.disable, () => disable(mountClass, mount), { kind: 'danger' }),
      ],
    },
    mount.plugin ? drawPlugin(mount) : drawContents(contents, (below) => mountHref(mountClass, name, below)),
    section(
      t.details,
      facts([
        [t.apiPath, h('code', null, mount.path)],
        [t.accessor, accessor && h('code', null, accessor)],
        ...pluginFacts(mount),
        [t.defaultTTL, ttl(config.default_lease_ttl)],
        [t.maxTTL, ttl(config.max_lease_ttl)],
      ]),
    ),
  );
}
