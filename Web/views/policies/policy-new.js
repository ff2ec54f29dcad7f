// A new policy.

import { href } from '../../lib/paths.js';
import { go, guardWith } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { field } from '../../parts/fields.js';
import { requireConsent } from '../../parts/ownership/owners.js';
import { page } from '../../parts/page.js';
import { createPolicy, policyEditor } from '../../parts/policies/policy-editor.js';
import { policyChanges, policyList } from '../../parts/policies/policy-list.js';
import { toast } from '../../parts/toast.js';
import { access } from '../../texts/access.js';

export const path = 'access/policies?new';
export const layout = policyList;

const t = access.policies;
export const title = () => t.new;

export function render() {
  const name = signal('');
  const save = async (/** @type {string} */ text) => {
    // The server stores names in lower case.
    const stored = name.peek().trim().toLowerCase();
    if (!stored) throw new Error(t.noName);
    await requireConsent([{ path: `sys/policies/acl/${stored}`, body: { policy: text } }]);
    await createPolicy(stored, text, t.exists);
    guardWith(null);
    policyChanges.value += 1;
    await go(href(`access/policies/${stored}`), { replace: true });
    toast(t.saved(stored));
  };
  return page(
    { title: t.new, above: [[t.title, 'access/policies']] },
    field(t.name, {
      autofocus: true,
      oninput: (/** @type {any} */ event) => {
        name.value = event.target.value;
      },
    }),
    policyEditor({
      label: t.newText,
      text: t.example,
      save,
      isNew: true,
      name: () => name.value,
      cancel: () => go(href('access/policies'), { replace: true }),
    }),
  );
}
