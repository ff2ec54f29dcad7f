// The mounts of plugins. The interface does not know their paths, so it shows their help and how to send requests.

import { quoted, read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { may } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { untracked } from '../../lib/signals.js';
import { setup } from '../../texts/setup.js';
import { linkButton } from '../fields.js';
import { snippet } from '../guides/snippet.js';
import { section } from '../page.js';
import { loadContent, message } from '../states.js';
import { toast } from '../toast.js';
import { mountsChanged } from './mount-classes.js';

/** @typedef {import('./mount-classes.js').Entry} Entry */

const t = setup.plugins;
const CATALOG = 'sys/plugins/catalog';
const RELOAD = 'sys/plugins/reload/backend';

/**
 * The names of the plugins that can be mounted here. Only the root namespace has any.
 * @param {import('./mount-classes.js').MountClass} mountClass
 * @param {AbortSignal} signal
 * @returns {Promise<string[]>}
 */
export async function registeredPlugins({ name }, signal) {
  if (!(await may(CATALOG, false, 'read'))) return [];
  // The built-in types must be offered even without the catalog.
  const answer = await read(CATALOG, { signal, quiet: true }).catch(() => null);
  /** @type {{ type: string, name: string, builtin: boolean }[]} */
  const all = answer?.data?.detailed ?? [];
  return [...new Set(all.filter(({ type, builtin }) => type === name && !builtin).map((entry) => entry.name))];
}

export const mayRestart = () => may(RELOAD, false, 'update');

/** @param {Entry} mount */
export async function restart({ path, name }) {
  await write(RELOAD, { mounts: [path] });
  mountsChanged();
  refresh();
  toast(t.restarted(name));
}

/** @param {Entry} mount @returns {[string, import('../../lib/dom.js').Child][]} */
export const pluginFacts = ({ plugin, running_plugin_version: version, running_sha256: sha256 }) =>
  plugin
    ? [
        [t.runningVersion, sha256 ? version || t.noVersion : t.notRunning],
        [t.runningSHA256, sha256 && h('code', null, sha256)],
      ]
    : [];

/** @param {Entry} mount */
export function drawPlugin({ path, plugin_version: version, running_plugin_version: running, running_sha256: sha256 }) {
  const help = loadContent(
    (signal) => read(path, { query: { help: 1 }, signal, quiet: true }),
    ({ body }) => snippet({ name: t.help }, String(body?.help ?? '').trim() || t.noHelp),
  );
  const commands = ['path-help PATH', 'read PATH', 'list PATH', 'write PATH NAME=VALUE'].map(
    (words) => `coffer ${words.replace('PATH', () => quoted(`${path}PATH`))}`,
  );
  return [
    Boolean(sha256) && version !== running && message('warning', t.awaitsRestart(version)),
    section(
      t.use,
      h('p', null, t.useHint),
      h('div', null, linkButton(t.openConsole, href('tools/console', { path }), { kind: 'primary' })),
      snippet({ name: t.commands }, commands.join('\n')),
      () => help.value && untracked(help.value),
    ),
  ];
}
