// The entries of the navigation, and the tabs of the pages that share one.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { place } from '../../lib/router.js';
import { computed, effect, signal, untracked } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { waiting } from '../approvals/waiting.js';
import { AREAS, allowedAreas, isAt, nameOfPage, siblingsOf } from './areas.js';

/** @typedef {import('./areas.js').Page} Page */
/** @typedef {import('../../lib/signals.js').Signal<import('./areas.js').Area[]>} Areas */

/** @returns {Areas} those that the person may open */
export function followAreas() {
  const areas = signal(AREAS.slice(0, 2));
  // Rights and engines change, and a question that got no answer is asked again on the next page.
  effect(() => {
    void place.value;
    untracked(allowedAreas).then(
      (allowed) => {
        if (JSON.stringify(allowed) !== JSON.stringify(areas.peek())) areas.value = allowed;
      },
      () => {},
    );
  });
  return areas;
}

/** @param {Areas} areas @param {import('../../lib/signals.js').Signal<boolean>} isOpen */
export const navigation = (areas, isOpen) =>
  h(
    'nav',
    { class: () => `nav${isOpen.value ? ' open' : ''}`, 'aria-label': texts.frame.menu },
    h('ul', null, () => areas.value.map(areaEntry)),
  );

/** @param {Page} page @param {() => boolean} isCurrent */
const pageLink = (page, isCurrent) =>
  h('a', { href: href(page.path), 'aria-current': () => isCurrent() && 'page' }, nameOfPage(page));

/** Only the present area lists its pages. @param {import('./areas.js').Area} area */
function areaEntry({ id, icon: image, pages, isOnePage }) {
  const current = computed(() => pages.find((page) => isAt(place.value.path, page)));
  const isOpen = computed(() => !isOnePage && current.value !== undefined);
  const entry = (/** @type {Page} */ page) => {
    const siblings = siblingsOf(page, pages);
    const isCurrent = () => siblings.some((one) => one === current.value);
    return siblings[0] === page && h('li', null, pageLink(page, isCurrent));
  };
  const [first] = pages;
  // A tab that is all the person may open in its area is called by its own name.
  const name = first.tabOf && (isOnePage || pages.length === 1) ? nameOfPage(first) : null;
  return h(
    'li',
    null,
    h(
      'a',
      { href: href(first.path), 'aria-current': () => Boolean((isOnePage || name) && current.value) && 'page' },
      icon(image),
      name ?? texts.areas[id],
      id === 'approvals' && waitingBadge,
    ),
    () => isOpen.value && !name && h('ul', null, pages.map(entry)),
  );
}

function waitingBadge() {
  const count = waiting.value?.length ?? 0;
  return (
    count > 0 && [
      h('span', { class: 'hidden-text' }, `: ${texts.waitingCount(count)}`),
      h('span', { class: 'badge warning push', 'aria-hidden': 'true' }, String(count)),
    ]
  );
}

/** @param {Areas} areas */
export const siblingTabs = (areas) => () => {
  const pages = areas.value.flatMap((area) => area.pages);
  const here = pages.find(({ path }) => path === place.value.path);
  const siblings = here ? siblingsOf(here, pages) : [];
  const links = siblings.map((page) => pageLink(page, () => page === here));
  return links.length > 1 && h('nav', { class: 'tabs siblings', 'aria-label': texts.frame.related }, links);
};
