// The texts of the map of access.

export const map = {
  title: 'Map of access',
  about: 'Who gets which secrets, through which groups and policies.',
  ofPerson: 'Secrets and folders',
  subjects: { person: 'Person', group: 'Group', workload: 'Workload', path: 'Secret or folder' },
  show: 'Show',
  choose: 'Choose a person, a group, a workload or a folder',
  none: 'No policy gives access here',
  columns: ['Who', 'Through', 'Policy', 'Secrets'],
  kinds: /** @type {Record<string, string>} */ ({
    entity: 'Person',
    group: 'Group',
    user: 'User',
    role: 'Role',
    access_role: 'Temporary access, on request',
    emergency_access: 'Emergency access',
  }),
  workload: 'Workload',
  /** @param {string[]} namespaces */
  accountsIn: (namespaces) => `ServiceAccount in ${namespaces.join(', ')}`,
  disabled: 'Disabled',
  tokens: 'Tokens',
  directly: 'Directly',
  everything: 'Everything',
  denied: 'Denied',
  /** @param {string[]} capabilities @param {boolean} needsApproval */
  allows(capabilities, needsApproval) {
    const writes = ['create', 'update', 'patch'].some((one) => capabilities.includes(one));
    const main = [
      capabilities.includes('read') && 'read',
      writes && 'write',
      capabilities.includes('delete') && 'delete',
    ];
    return (main.filter(Boolean).join(', ') || capabilities.join(', ')) + (needsApproval ? ', after an approval' : '');
  },
  unreadable: 'A policy that is gone, or that you may not read',
  somePolicies: 'Not all policies and their holders could be read.',
  /** @param {string} from @param {string} to */
  change: (from, to) => `Change ${from} → ${to}`,
  hint: 'Where rules overlap, the most specific one decides. Root tokens can do everything.',
  asTable: 'As a table',
  filter: 'Filter the paths of access',
};
