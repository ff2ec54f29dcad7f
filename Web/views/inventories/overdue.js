// Secrets by the age of their values, and who owns them.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { rights } from '../../lib/rights.js';
import { linkButton } from '../../parts/fields.js';
import { inventoryTable, textColumn, timeColumn } from '../../parts/inventories/inventory-table.js';
import { byAge, secretAges } from '../../parts/inventories/old-secrets.js';
import { acceptanceButton, acceptanceNote } from '../../parts/operations/acceptance.js';
import { askDoctor, isOverdue } from '../../parts/operations/doctor.js';
import { loaded } from '../../parts/operations/loaded.js';
import { page } from '../../parts/page.js';
import { empty, message } from '../../parts/states.js';
import { texts } from '../../texts.js';
import { inventories } from '../../texts/inventories.js';

export const path = 'inventory/old-secrets';

const t = inventories.overdue;
export const title = () => t.title;

/** @param {unknown} _place @param {AbortSignal} signal */
export const load = (_place, signal) => secretAges(signal);

/** @param {string} secret */
const toSecret = (secret) => h('a', { href: href(`secrets/${secret}`) }, secret);

/** The server's warning about all overdue secrets, if the person may accept it. @param {AbortSignal} signal */
async function acceptableWarning(signal) {
  const can = await rights({ accept: ['sys/problems/accept', 'sudo'] });
  return can.accept ? (await askDoctor(true, signal)).findings?.find(isOverdue) : undefined;
}

/** @param {Awaited<ReturnType<typeof acceptableWarning>>} finding */
const drawWarning = (finding) =>
  finding &&
  message(
    'info',
    h(
      'div',
      { class: 'row spread' },
      finding.accepted ? acceptanceNote(finding.accepted) : t.warned,
      acceptanceButton({ ...finding, kind: 'warning', title: t.warning, lines: [] }),
    ),
  );

/** @param {{ data: Awaited<ReturnType<typeof load>> }} shown */
export const render = ({ data: listing }) =>
  page(
    { title: t.title, about: t.about, above: [[texts.areas.secrets, 'secrets/']] },
    () => {
      const [first, ...others] = listing.rows.value.filter((one) => one.rotation_interval && !one.due);
      if (first)
        return message('warning', toSecret(first.path), ' ', t.unreadable(first.rotation_interval, others.length));
      return (
        listing.rows.value.length > 0 && !listing.rows.value.some(({ due }) => due) && message('info', t.noInterval)
      );
    },
    loaded(acceptableWarning, drawWarning),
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
