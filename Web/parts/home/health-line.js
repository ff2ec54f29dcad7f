// The health of the server in one line. The page Health has the rest.

import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { href } from '../../lib/paths.js';
import { home as t } from '../../texts/home.js';
import { askDoctor, withoutListedSecrets } from '../operations/doctor.js';
import { problemsOf } from '../operations/problems.js';

/** @param {AbortSignal} signal @returns {Promise<() => Node>} */
export async function healthLine(signal) {
  const { findings } = await askDoctor(true, signal);
  const cluster = { seal: { storage_type: '', version: '' }, nodes: [], isComplete: false };
  const open = problemsOf(cluster, { findings: await withoutListedSecrets(findings ?? []) }).filter(
    (one) => !one.accepted && one.kind !== 'info',
  );
  const [worst] = open;
  const kind = worst?.kind ?? (findings ? 'good' : 'warning');
  const text = worst ? t.problems(worst.headline ?? worst.title, open.length - 1) : findings ? t.healthy : t.unchecked;
  return () =>
    h(
      'a',
      { class: `health ${kind}`, href: href('operations/health') },
      icon(findings && !worst ? 'check' : 'warning'),
      h('span', null, text),
      icon('right'),
    );
}
