// The requests that wait for this person's decision.

import { request } from '../../lib/api.js';
import { namespace } from '../../lib/paths.js';
import { place } from '../../lib/router.js';
import { isExpired, person } from '../../lib/session.js';
import { effect, onEnd, signal, untracked } from '../../lib/signals.js';
import { whileWatched } from '../live.js';

/** @typedef {import('./requests.js').HeldRequest} HeldRequest */

const INTERVAL = 60_000;

/** Null while it is unknown. */
export const waiting = signal(/** @type {HeldRequest[] | null} */ ([]));

async function update() {
  const who = person.peek();
  // Only members of groups approve.
  if (!who?.entity || !namespace.startsWith(who.namespace)) return void (waiting.value = []);
  if (isExpired.peek()) return;
  try {
    const { data } = await request('LIST', 'sys/control-group/requests', { quiet: true, accept: [403, 404] });
    /** @type {HeldRequest[]} */
    const all = Object.values(data?.key_info ?? {});
    waiting.value = all.filter((held) => held.status === 'pending' && held.can_approve && !held.has_approved);
  } catch {
    waiting.value = null;
  }
}

/** Keeps `waiting` current while the frame is shown. */
export function followWaiting() {
  effect(() => {
    void place.value;
    void untracked(update);
  });
  whileWatched(INTERVAL, update);
  onEnd(() => (waiting.value = []));
}
