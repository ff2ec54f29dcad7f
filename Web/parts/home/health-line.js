// The health of the server in one line. The page Health has the rest.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { home as t } from '../../texts/home.js';
import { age } from '../live.js';
import { askDoctor, withoutListedSecrets } from '../operations/doctor.js';
import { followed } from '../operations/loaded.js';
import { problemsOf } from '../operations/problems.js';

/** @param {AbortSignal} signal */
async function readHealth(signal) {
  const { findings } = await askDoctor(true, signal);
  const cluster = { seal: { storage_type: '', version: '' }, nodes: [], isComplete: false };
  const open = problemsOf(cluster, { findings: await withoutListedSecrets(findings ?? []) }).filter(
    (one) => !one.accepted && one.kind !== 'info',
  );
  const [worst] = open;
  const kind = worst?.kind ?? (findings ? 'good' : 'warning');
  const text = worst ? t.problems(worst.headline ?? worst.title, open.length - 1) : findings ? t.healthy : t.unchecked;
  return { kind, text };
}

/** @param {{ kind: string, text: string }} health @param {{ value: number }} readAt */
const drawLine = ({ kind, text }, readAt) =>
  h(
    'div',
    { class: 'health-line' },
    h(
      'a',
      { class: `health ${kind}`, href: href('operations/health') },
      icon(kind === 'good' ? 'check' : 'warning'),
      h('span', null, text),
      icon('right'),
    ),
    age(readAt),
  );

/** @param {Node} placeholder */
export const healthLine = (placeholder) => followed(readHealth, drawLine, { placeholder });
