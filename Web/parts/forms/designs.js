// The common forms have their own wording and visible choices. They are saved like all others.

import { designs } from '../../texts/designs.js';
import { namesAt } from '../name-picker.js';
import { helpInForm } from './labels.js';

/** @typedef {keyof typeof designs} DesignName */
/** @typedef {import('./subject.js').Subject} Subject */

/** Every login has `default`, and none can get `root`. Null if the person may not list policies. */
export const assignablePolicies = async () =>
  (await namesAt('sys/policies/acl/'))?.filter(([name]) => name !== 'root' && name !== 'default') ?? null;

/** @param {Subject} subject @param {DesignName} [name] @returns {Promise<Subject>} */
export async function withDesign(subject, name = subject.kind.design) {
  /** @type {Record<string, Partial<import('./values.js').Field>>} */
  const wording = name ? designs[name] : {};
  const fields = await Promise.all(
    subject.fields.map(async (field) => {
      if (!name) return field;
      const among = field.namesAt === 'sys/policies/acl/' && (await assignablePolicies());
      return { ...field, isDesigned: true, ...(among && { among, takesOthers: true }), ...wording[field.name] };
    }),
  );
  return { ...subject, fields: fields.map((field) => ({ ...field, help: helpInForm(field.help, fields) })) };
}
