// Secrets by the age of their values, and who owns them.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { linkButton } from '../../parts/fields.js';
import { inventoryTable, textColumn, timeColumn } from '../../parts/inventories/inventory-table.js';
import { byAge, secretAges } from '../../parts/inventories/old-secrets.js';
import { page } from '../../parts/page.js';
import { empty, message } from '../../parts/states.js';
import { inventories } from '../../texts/inventories.js';

export const path = 'inventory/old-secrets';

const t = inventories.overdue;
export const title = () => t.title;

/** @param {unknown} _place @param {AbortSignal} signal */
export const load = (_place, signal) => secretAges(signal);

/** @param {string} secret */
const toSecret = (secret) => h('a', { href: href(`secrets/${secret}`) }, secret);

/** @param {{ data: Awaited<ReturnType<typeof load>> }} shown */
export const render = ({ data: listing }) =>
  page(
    { title: t.title, about: t.about },
    () => {
      const [first, ...others] = listing.rows.value.filter((one) => one.rotation_interval && !one.due);
      if (first)
        return message('warning', toSecret(first.path), ' ', t.unreadable(first.rotation_interval, others.length));
      return (
        listing.rows.value.length > 0 && !listing.rows.value.some(({ due }) => due) && message('info', t.noInterval)
      );
    },
    inventoryTable({
      listing,
      rows: () => byAge(listing.rows.value, Date.now()),
      filter: t.filter,
      period: {
        label: inventories.olderThan,
        includes: ({ rotated = '' }, span) => Date.parse(rotated) < Date.now() - span,
      },
      words: ({ path, owner }) => [path, owner],
      none: empty({
        icon: 'key',
        title: t.none,
        text: t.noneHint,
        action: linkButton(inventories.toSecrets, href('secrets/')),
      }),
      columns: [
        { label: t.secret, sort: ({ path }) => path, content: ({ path }) => toSecret(path) },
        timeColumn(t.replaced, (secret) => secret.rotated),
        textColumn(t.owner, (secret) => secret.owner),
        textColumn(t.interval, (secret) => secret.rotation_interval),
        timeColumn(t.due, (secret) => secret.due),
      ],
    }),
  );
