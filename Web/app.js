// Shows the view that belongs to the address.

import { calls, connect, overdue } from './lib/api.js';
import { h, keepingFocus, rememberFocus } from './lib/dom.js';
import { href, match, namespace, parse, safeTarget } from './lib/paths.js';
import * as router from './lib/router.js';
import * as session from './lib/session.js';
import { computed, effect, scoped, signal, untracked } from './lib/signals.js';
import { texts } from './texts.js';
import './views/session/login.js';

/**
 * A module in `views`.
 * @typedef {object} View
 * @property {string} path see `match` in lib/paths.js
 * @property {boolean} [isPublic] needs no login, and has no frame
 * @property {boolean} [isPlain] has no frame
 * @property {(place: import('./lib/paths.js').Place) => import('./lib/rights.js').Needs |
 *   Promise<import('./lib/rights.js').Needs>} [needs]
 * @property {(place: import('./lib/paths.js').Place, signal: AbortSignal) => unknown} [load]
 * @property {(shown: { place: import('./lib/paths.js').Place, data: any, can: Record<string, boolean> }) => Node}
 *   render
 * @property {(place: import('./lib/paths.js').Place) => string} [title] of the tab, without values
 * @property {(outlet: HTMLElement) => Node} [layout] what stays around several views
 */

/** @typedef {[path: string, load: () => Promise<View>]} Route */

/** The views with `isPublic`. routes.js has the others. */
const PUBLIC_ROUTES = /** @type {Route[]} */ ([
  ['login', () => import('./views/session/login.js')],
  ['start', () => import('./views/operations/start.js')],
  ['open', () => import('./views/session/open.js')],
  ['vault/.../oidc/callback', () => import('./views/session/callback.js')],
]);

/** @type {{ layout: (outlet: HTMLElement) => Node, outlet: HTMLElement, end: () => void }[]} */
let layers = [];
let endView = () => {};
let loading = new AbortController();
/** Whose pages these are. If another person logs in, nothing of them stays. */
let owner = '';
const title = signal('');
/** The first question to the server. The first view loads at the same time. @type {Promise<unknown>} */
let checked;
/** The views that the browser has. @type {Set<() => Promise<View>>} */
const loaded = new Set();
/** The address of the view on the screen. */
let shownAddress = '';
/** It stays the same when a choice on the page changes the address. @type {URLSearchParams | null} */
let shownQuery = null;
/**
 * Arrives with the frame. A view that had to import it would miss the request in which the frame asks for its rights.
 * @type {typeof import('./lib/rights.js') | null}
 */
let access = null;

/** @param {import('./lib/paths.js').Place} place */
const isPublic = (place) => find(PUBLIC_ROUTES, place) !== null;
const address = () => location.pathname + location.search;

/**
 * @param {Route[]} routes
 * @param {import('./lib/paths.js').Place} place
 * @returns {[import('./lib/paths.js').Place, () => Promise<View>] | null}
 */
function find(routes, place) {
  for (const [path, load] of routes) {
    const found = match(path, place);
    if (found) return [found, load];
  }
  return null;
}

/** Screen readers wait while the page is busy, instead of reading a view that is about to leave. */
async function show() {
  loading.abort();
  loading = new AbortController();
  const aborted = loading.signal;
  document.body.ariaBusy = 'true';
  try {
    await showPlace(aborted);
  } finally {
    if (!aborted.aborted) document.body.ariaBusy = null;
  }
}

/** Fetches a bundle, and does not run it yet. @param {'1-frame' | '2-dialogs'} name */
function preload(name) {
  const href = `${import.meta.resolve('./bundles/')}${name}.js`;
  if (!document.querySelector(`link[href="${href}"]`)) document.head.append(h('link', { rel: 'modulepreload', href }));
}

/** @param {AbortSignal} aborted */
async function showPlace(aborted) {
  const here = router.place.peek();
  if (here.path === '') return router.go(href('home'), { replace: true });
  const isOpen = isPublic(here);
  if (session.isSealed.peek() && needsUnsealed(here)) return showSealed();
  if (!isOpen && !session.person.peek()) return router.go(href('login', { to: address() }), { replace: true });
  // A token is of no use above or beside its own namespace.
  const home = session.person.peek()?.namespace ?? '';
  if (here.path === 'home' && !namespace.startsWith(home)) return router.go(href('home', {}, home), { replace: true });
  const routes = isOpen ? PUBLIC_ROUTES : (await import('./routes.js').catch(() => null))?.ROUTES;
  if (!routes) return showOutdated();
  const [place, load] = find(routes, here) ?? [here, loadAbsent];
  // A browser never tries a failed import again, so a server that is away must not be asked for modules.
  if (shownAddress && !loaded.has(load) && !(await session.checkServer())) {
    const retry = h('button', { type: 'button', class: 'button', onclick: show }, texts.errors.retry);
    return aborted.aborted || showInstead(texts.errors.page, texts.errors.offline, retry);
  }
  /** @type {[View, typeof import('./parts/frame/frame.js') | null]} */
  let modules;
  try {
    [access, ...modules] = await Promise.all([
      isOpen ? access : import('./lib/rights.js'),
      load(),
      isOpen ? null : import('./parts/frame/frame.js'),
    ]);
  } catch {
    return showOutdated();
  }
  loaded.add(load);
  if (aborted.aborted) return;
  const [view, around] = modules;
  calls.value = [];
  const outlet = arrange([...(around && !view.isPlain ? [around.frame] : []), ...(view.layout ? [view.layout] : [])]);
  await fillOutlet(outlet, view, place, aborted);
  // The next modules arrive while the person reads or types.
  setTimeout(() => {
    if (here.path === 'login') preload('1-frame');
    if (!isOpen) preload('2-dialogs');
  }, 200);
}

/** After an upgrade, the server no longer has the modules of this page. */
function showOutdated() {
  const reload = h('a', { class: 'button primary', href: location.href, target: '_self' }, texts.outdated.action);
  showInstead(texts.outdated.title, texts.outdated.text, reload);
}

const loadAbsent = () => import('./views/absent.js');

/** @param {import('./lib/paths.js').Place} place */
const needsUnsealed = (place) => place.path === 'login' || !isPublic(place);

/** The page for unsealing, which returns to this place. */
function showSealed() {
  const { path, query } = router.place.peek();
  return router.go(href('start', { to: path === 'login' ? safeTarget(query.get('to')) : address() }), {
    replace: true,
  });
}

/**
 * Keeps the layouts that the views before and after have in common.
 * @param {((outlet: HTMLElement) => Node)[]} wanted
 */
function arrange(wanted) {
  let same = 0;
  while (same < wanted.length && layers[same]?.layout === wanted[same]) same += 1;
  if (same < layers.length || same < wanted.length) endView();
  for (const layer of layers.splice(same).reverse()) layer.end();
  for (const layout of wanted.slice(same)) {
    const parent = layers.at(-1)?.outlet ?? document.body;
    const outlet = h('div', { class: 'outlet', tabindex: -1 });
    const [node, end] = scoped(() => layout(outlet));
    parent.replaceChildren(node);
    layers.push({ layout, outlet, end });
  }
  return layers.at(-1)?.outlet ?? document.body;
}

/**
 * @param {HTMLElement} outlet
 * @param {View} view
 * @param {import('./lib/paths.js').Place} place
 * @param {AbortSignal} aborted
 */
async function fillOutlet(outlet, view, place, aborted) {
  const retry = () => fillOutlet(outlet, view, place, aborted);
  /** @type {{ place: HTMLElement, stop: () => void } | undefined} */
  let wait;
  /** @type {(() => void) | undefined} */
  let restoreFocus;
  /** @type {any} */
  let data;
  /** @type {Record<string, boolean>} */
  let can = {};
  if (view.needs || view.load) {
    // The old view stays for a moment, because most answers are there before anybody notices.
    let isLoading = true;
    const timer = setTimeout(async () => {
      const states = await import('./parts/states.js');
      if (aborted.aborted || !isLoading) return;
      wait = states.loading(() => history.back());
      restoreFocus = rememberFocus(outlet);
      put(outlet, wait.place);
    }, 150);
    const ask = async (/** @type {NonNullable<View['needs']>} */ needs) => {
      const [{ rights }, wanted] = await Promise.all([access ?? import('./lib/rights.js'), needs(place)]);
      return rights(wanted);
    };
    try {
      [data, can] = await Promise.all([view.load?.(place, aborted), view.needs ? ask(view.needs) : {}, checked]);
    } catch (error) {
      const states = await import('./parts/states.js');
      if (!aborted.aborted) put(outlet, states.failedPage(error, retry));
      return;
    } finally {
      isLoading = false;
      clearTimeout(timer);
      wait?.stop();
    }
    if (aborted.aborted) return;
  }
  endView();
  const [node, end] = scoped(() => view.render({ place, data, can }));
  endView = end;
  const isRedrawn = shownAddress === address() || shownQuery === place.query;
  shownAddress = address();
  shownQuery = place.query;
  keepingFocus(isRedrawn ? outlet : null, () => outlet.replaceChildren(node));
  if (isRedrawn && document.activeElement === document.body) restoreFocus?.();
  title.value = view.title?.(place) ?? '';
  router.restoreScroll();
  focus(outlet);
}

/** Shows something that is no view. @param {HTMLElement} outlet @param {Node} node */
function put(outlet, node) {
  endView();
  endView = () => {};
  outlet.replaceChildren(node);
}

/** Pages that replace the focused element do not leave people who use the keyboard behind. @param {HTMLElement} outlet */
function focus(outlet) {
  /** @type {HTMLElement | null} */ (outlet.querySelector('[autofocus]'))?.focus({ preventScroll: true });
  // On a small screen, the outlet of a folder is hidden.
  for (const element of [outlet, document.getElementById('main')]) {
    if (document.activeElement === document.body) element?.focus({ preventScroll: true });
  }
}

/**
 * For a view whose modules cannot be loaded. The frame stays, and with it the session and the other pages.
 * @param {string} heading @param {string} text @param {Node} action
 */
function showInstead(heading, text, action) {
  const outlet = arrange(layers.slice(0, 1).map(({ layout }) => layout));
  put(
    outlet,
    h(
      'div',
      { class: 'page', role: 'alert' },
      h('div', { class: 'empty' }, h('h1', null, heading), h('p', null, text), action),
    ),
  );
}

async function start() {
  const theme = localStorage.getItem('coffer.theme');
  if (theme) document.documentElement.dataset.theme = theme;
  const isFramed = session.isKept() && !isPublic(parse(address()));
  if (isFramed) preload('1-frame');
  checked = session.checkServer();
  // Every page in the frame begins with this question, so it waits neither for the session nor for modules.
  const engines = await session.restore(isFramed ? 'sys/internal/ui/mounts' : undefined);
  if (engines) await import('./parts/mounts/mounts.js').then(({ mounts }) => mounts(engines)).catch(() => {});
  // A document that returns from the browser's cache has missed logouts in the other namespaces' documents.
  addEventListener('pageshow', ({ persisted }) => persisted && location.reload());
  router.start();
  session.shareWithTabs(
    () => router.place.peek().path === 'login' || !isPublic(router.place.peek()),
    () => !isPublic(router.place.peek()) && router.hasDraft(),
  );
  effect(() => {
    document.title = [title.value, namespace, session.cluster.value || texts.product].filter(Boolean).join(' · ');
  });
  // The renewal of a token changes the person's details, but not who it is.
  const who = computed(() => session.identify(session.person.value));
  effect(() => {
    const { path } = router.place.value;
    // These pages show secrets only once. They stay when somebody logs out in another tab.
    if (!who.value && owner && ['open', 'start'].includes(path) && shownAddress === address()) return void (owner = '');
    if (who.value !== owner) {
      // Work in a dialog must not go on with the next person's token.
      if (owner) untracked(() => dispatchEvent(new Event('coffer-mask')));
      endView();
      endView = () => {};
      arrange([]);
      owner = who.value;
    }
    untracked(() => void show());
  });
  // A page with unsaved changes stays, and its error says that the server is sealed.
  effect(() => {
    if (session.isSealed.value && needsUnsealed(router.place.peek()) && !router.isGuarded()) untracked(showSealed);
  });
  connect({ warned: (text) => void import('./parts/toast.js').then(({ warn }) => warn(text)) });
  const waiting = h('div', { class: 'toast waiting', role: 'status' }, texts.errors.waiting);
  effect(() => (overdue.value ? document.body.append(waiting) : waiting.remove()));
  effect(() => {
    if (session.isExpired.value) void import('./parts/session/expired.js').then(({ logInAgain }) => logInAgain());
  });
}

// Tests import this module without a page.
if (typeof document !== 'undefined') void start();
