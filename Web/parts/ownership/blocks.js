// An object as a block for `coffer config apply`, as it would be after a write.

import { read, request } from '../../lib/api.js';
import { namespace } from '../../lib/paths.js';
import { person } from '../../lib/session.js';
import { asBlock, blockOf, hcl } from '../forms/as-code.js';
import { subjectAt } from '../forms/subject.js';
import { isEmpty } from '../forms/values.js';
import { methodOf } from '../identity/identity.js';

const POLICIES = 'sys/policies/acl/';

/**
 * With those of the policies that it needs.
 * @param {import('./owners.js').Write} change
 * @returns {Promise<string | null>} null if the person cannot see all that the blocks need
 */
export async function blocksAfter(change) {
  const blocks = await Promise.all(
    [...(change.needs ?? []), change].map(({ path, body }) => blockAfter(path, body ?? {})),
  );
  return blocks.includes(null) ? null : blocks.join('\n\n');
}

/** @param {string} path @param {Record<string, any>} body */
async function blockAfter(path, body) {
  if (path.startsWith(POLICIES)) return policyBlock(path.slice(POLICIES.length), body.policy);
  if (path.startsWith('identity/group/')) return groupBlock(path, body);
  const subject = await subjectAt(path, false);
  return subject.kind.block && subject.state !== 'unread' ? asBlock(subject, body).text : null;
}

/** A heredoc is easier to review, but cannot be indented and has no escapes. @param {string} name @param {string} text */
function policyBlock(name, text) {
  const isPlain = !namespace && !/\$\{|^\s*END\s*$/m.test(text);
  return blockOf(['policy', name], [['policy', isPlain ? `<<END\n${text.trimEnd()}\nEND` : hcl(text)]]);
}

/** @param {string} path @param {Record<string, any>} body */
async function groupBlock(path, body) {
  const group = { ...(await read(path, { accept: [404], quiet: true })).data, ...body };
  const isExternal = group.type === 'external';
  const fields = {
    type: isExternal && group.type,
    policies: group.policies,
    metadata: group.metadata,
    member_entities: isExternal ? [] : await namesOf('entity', group.member_entity_ids),
    member_groups: await namesOf('group', group.member_group_ids),
    alias: group.alias?.name,
    alias_auth_method: group.alias?.name && methodOf(group.alias),
  };
  if ([...fields.member_entities, ...fields.member_groups].includes(undefined)) return null;
  const lines = Object.entries(fields).filter(([, value]) => !isEmpty(value));
  return blockOf(
    ['group', group.name],
    lines.map(([key, value]) => [key, hcl(value)]),
  );
}

/**
 * Files name a member from the namespace above `../NAME`.
 * @param {'entity' | 'group'} kind
 * @param {(string | { name: string })[] | null} members IDs, or the name of one that does not exist yet
 */
async function namesOf(kind, members) {
  if (!members?.length) return [];
  /** @type {Map<string, string>} */
  const names = new Map();
  const levels = namespace.slice(person.peek()?.namespace.length).split('/').length;
  for (let up = 0; up < levels; up += 1) {
    const within = namespace
      .split('/')
      .slice(0, -1 - up)
      .join('/');
    const { data } = await request('LIST', `identity/${kind}/id`, {
      namespace: within,
      accept: [403, 404],
      quiet: true,
    });
    for (const id of data?.keys ?? []) names.set(id, '../'.repeat(up) + data.key_info[id].name);
  }
  return members.map((member) => (typeof member === 'string' ? names.get(member) : member.name));
}
