// What a person works with, what is left to do, and one line of health. What comes late has its place already, or
// stands last, so that nothing moves.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon, mountIcon } from '../../lib/icons.js';
import { href, namespace } from '../../lib/paths.js';
import { readIfAllowed, rights } from '../../lib/rights.js';
import { go } from '../../lib/router.js';
import { person } from '../../lib/session.js';
import { requester, subject } from '../../parts/approvals/requests.js';
import { waiting } from '../../parts/approvals/waiting.js';
import { attempt, button, linkButton } from '../../parts/fields.js';
import { CREDENTIAL_ENGINES } from '../../parts/frame/areas.js';
import { firstToken } from '../../parts/home/first-token.js';
import { mounts, plainType } from '../../parts/mounts/mounts.js';
import { loaded } from '../../parts/operations/loaded.js';
import { page, section } from '../../parts/page.js';
import { favourites } from '../../parts/secrets/favourites.js';
import { empty, message } from '../../parts/states.js';
import { exactTime } from '../../parts/time.js';
import { home as t } from '../../texts/home.js';

/** @typedef {import('../../parts/mounts/mounts.js').Mount} Mount */
/** @typedef {{ name: string, type: string, about: string, address: string }} Shortcut */

export const path = 'home';
export const title = () => t.title;

const MOST_SHORTCUTS = 9;
const BUILT_IN = ['cubbyhole', 'identity', 'system', 'token'];

/** @param {unknown} _place @param {AbortSignal} signal */
export async function load(_place, signal) {
  const engines = await mounts();
  const [can, auth, temporary] = await Promise.all([
    rights({
      mount: ['sys/mounts/secret', 'update'],
      appoint: ['identity/group', 'update'],
      doctor: ['sys/doctor', 'read'],
    }),
    readIfAllowed('sys/auth', signal),
    temporaryAccess(signal),
  ]);
  /** @type {string[][]} */
  const types = [engines, Object.values(auth ?? {})].map((all) => all.map(({ type }) => plainType(type)));
  const isNew = auth !== null && types.some((all) => all.every((type) => BUILT_IN.includes(type)));
  const hasRootToken = !namespace && Boolean(person.peek()?.policies.includes('root') || firstToken());
  const server = { types: types.flat(), isNew, hasRootToken };
  const steps =
    isNew || hasRootToken ? await (await import('../../parts/home/checklist.js')).checklist(server, signal) : null;
  return { engines, can, steps, temporary };
}

/** The role and the end of the session's token, if an approval has issued it. @param {AbortSignal} signal */
async function temporaryAccess(signal) {
  const { entity, expires: end } = person.peek() ?? {};
  if (!entity || !end) return null;
  const { data } = await read('auth/token/lookup-self', { signal, namespace: '', quiet: true, accept: [403] });
  const role = /(?:^|\/)sys\/access\/request\/(.+)$/.exec(data?.path ?? '')?.[1];
  return role ? { role, end } : null;
}

const appoint = async () => (await import('../../parts/people/appoint.js')).appoint();

/** @param {{ place: import('../../lib/paths.js').Place, data: Awaited<ReturnType<typeof load>> }} shown */
export function render({ place, data: { engines, can, steps, temporary } }) {
  const canAppoint = namespace !== '' && can.appoint;
  if (canAppoint && place.query.has('appoint')) void attempt(() => go(href('home'), { replace: true }).then(appoint));
  const { pinned, recent } = favourites();
  const checking = () => h('div', { class: 'health-line' }, h('div', { class: 'health' }, t.checking));
  const loadRest = (/** @type {AbortSignal} */ signal) =>
    Promise.all([
      import('../../parts/home/open-work.js').then(({ openWork }) => openWork(signal)),
      // Administrators would get every role of the server.
      can.mount ? [] : loadCredentials(engines, signal),
    ]);
  return page(
    { title: t.title, actions: [canAppoint && button(t.appoint, appoint)] },
    temporary && message('warning', h('b', null, t.temporary(temporary.role)), ' ', t.ends(exactTime(temporary.end))),
    can.doctor &&
      loaded(
        () => import('../../parts/home/health-line.js'),
        ({ healthLine }) => healthLine(checking()),
        checking(),
      ),
    h(
      'div',
      { class: 'with-panels wide' },
      h(
        'div',
        { class: 'stack wide' },
        steps?.(),
        secretList(t.pinned, 'pin', pinned),
        secretList(
          t.recent,
          'key',
          recent.filter((one) => !pinned.includes(one)),
        ),
        drawEngines(engines, can.mount),
      ),
      h(
        'div',
        { class: 'stack wide' },
        loaded(loadRest, ([work, credentials]) => [
          drawWork(work),
          shortcuts(t.credentials, credentials, 'credentials/'),
        ]),
      ),
    ),
  );
}

/** @param {string} heading @param {'pin' | 'key'} image @param {string[]} paths */
function secretList(heading, image, paths) {
  const row = (/** @type {string} */ full) => {
    const [, folder, name] = /^(.*\/)(.*)$/s.exec(full) ?? ['', '', full];
    const text = h('div', null, h('span', { class: 'muted' }, folder), h('b', null, name));
    return h('li', null, h('a', { href: href(`secrets/${full}`) }, icon(image), text));
  };
  return paths.length > 0 && section(heading, h('ul', { class: 'card links' }, paths.map(row)));
}

/** @param {(() => Node)[]} work */
function drawWork(work) {
  const request = (/** @type {import('../../parts/approvals/requests.js').HeldRequest} */ held) =>
    h(
      'li',
      { class: 'request' },
      h(
        'div',
        null,
        h(
          'b',
          null,
          held.kind === 'access'
            ? t.asks(requester(held), subject(held))
            : t.asksTo(requester(held), held.request_operation, held.request_path),
        ),
        h('div', { class: 'small muted' }, held.reason),
      ),
      linkButton(t.review, href(`approvals/${held.accessor}`)),
    );
  const rows = () => [
    ...(waiting.value?.map(request) ?? [h('li', { class: 'request caution' }, t.waitingUnknown)]),
    ...work.map((draw) => draw()),
  ];
  return section(t.openWork, () => {
    const all = rows();
    return all.length ? h('ul', { class: 'card links' }, all) : h('p', { class: 'card muted' }, t.noWork);
  });
}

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

/** @param {Mount[]} engines @param {AbortSignal} signal @returns {Promise<Shortcut[]>} */
async function loadCredentials(engines, signal) {
  if (!engines.some(hasCredentials)) return [];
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
