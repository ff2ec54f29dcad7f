// What needs attention, then what the person works with. The page appears at once, and each part loads by itself.

import { h } from '../../lib/dom.js';
import { mountIcon } from '../../lib/icons.js';
import { href, namespace } from '../../lib/paths.js';
import { go } from '../../lib/router.js';
import { requester, subject } from '../../parts/approvals/requests.js';
import { waiting } from '../../parts/approvals/waiting.js';
import { attempt, button, linkButton } from '../../parts/fields.js';
import { CREDENTIAL_ENGINES } from '../../parts/frame/areas.js';
import { mounts } from '../../parts/mounts/mounts.js';
import { loaded } from '../../parts/operations/loaded.js';
import { page, section } from '../../parts/page.js';
import { empty, message } from '../../parts/states.js';
import { home as t } from '../../texts/home.js';

/** @typedef {import('../../parts/mounts/mounts.js').Mount} Mount */
/** @typedef {{ name: string, type: string, about: string, address: string }} Shortcut */

export const path = 'home';
export const title = () => t.title;

const MOST_SHORTCUTS = 9;

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({ mount: ['sys/mounts/secret', 'update'], appoint: ['identity/group', 'update'] });

const appoint = async () => (await import('../../parts/people/appoint.js')).appoint();

/** @param {{ place: import('../../lib/paths.js').Place, can: Record<string, boolean> }} shown */
export function render({ place, can }) {
  const canAppoint = namespace !== '' && can.appoint;
  if (canAppoint && place.query.has('appoint')) void attempt(() => go(href('home'), { replace: true }).then(appoint));
  return page(
    { title: t.title, actions: [canAppoint && button(t.appoint, appoint)] },
    drawWaiting,
    loaded(loadOverview, (draw) => draw()),
    loaded(
      () => mounts(),
      (engines) => drawEngines(engines, can.mount),
    ),
    loaded(loadCredentials, (all) => shortcuts(t.credentials, all, 'credentials/')),
  );
}

function drawWaiting() {
  if (!waiting.value) return message('warning', t.waitingUnknown);
  const row = (/** @type {import('../../parts/approvals/requests.js').HeldRequest} */ held) =>
    h(
      'li',
      null,
      h('div', null, h('b', null, t.asks(requester(held), subject(held))), h('div', { class: 'muted' }, held.reason)),
      linkButton(t.review, href(`approvals/${held.accessor}`)),
    );
  return waiting.value.length > 0 && section(t.waiting, h('ul', { class: 'card findings' }, waiting.value.map(row)));
}

/** @param {AbortSignal} signal */
const loadOverview = async (signal) => (await import('../../parts/operations/overview.js')).overview(signal);

/** @param {Mount} mount */
const hasCredentials = ({ type }) => CREDENTIAL_ENGINES.includes(type);

/** @param {Mount[]} engines @param {boolean} canMount */
function drawEngines(engines, canMount) {
  const all = engines
    .filter(({ type }) => type === 'kv' || type === 'transit')
    .map(({ path: mount, type, version, description }) => ({
      name: mount,
      type,
      about: description || t.engine(type, version),
      address: href(type === 'kv' ? `secrets/${mount}` : 'tools/transit'),
    }));
  if (!all.length && !engines.some(hasCredentials))
    return empty({ icon: 'key', title: canMount ? t.none : t.noAccess, text: canMount ? t.noneHint : t.noAccessHint });
  return shortcuts(t.engines, all, 'secrets/');
}

/** @param {AbortSignal} signal @returns {Promise<Shortcut[]>} */
async function loadCredentials(signal) {
  if (!(await mounts()).some(hasCredentials)) return [];
  const [{ addressOf, roles }, { credentials }] = await Promise.all([
    import('../../parts/credentials/credentials.js'),
    import('../../texts/credentials.js'),
  ]);
  return (await roles(signal)).map((role) => ({
    name: role.mount.path + role.name,
    type: role.mount.type,
    about: credentials.kinds[role.kind],
    address: addressOf(role),
  }));
}

/** @param {string} heading @param {Shortcut[]} all @param {string} pathOfAll */
const shortcuts = (heading, all, pathOfAll) =>
  all.length > 0 &&
  section(
    heading,
    h('div', { class: 'cards' }, all.slice(0, MOST_SHORTCUTS).map(drawShortcut)),
    all.length > MOST_SHORTCUTS && h('p', null, h('a', { href: href(pathOfAll) }, t.all(all.length))),
  );

/** @param {Shortcut} shortcut */
const drawShortcut = ({ name, type, about, address }) =>
  h(
    'a',
    { class: 'card shortcut', href: address },
    h('span', { class: 'tile' }, mountIcon(type)),
    h(
      'div',
      null,
      h('b', null, name),
      h('span', { class: 'hidden-text' }, ': '),
      h('div', { class: 'small muted' }, about),
    ),
  );
