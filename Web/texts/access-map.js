// The texts of the map of access.

/** @type {[word: string, actions: string[]][]} */
const WORDS = [
  ['read', ['read']],
  ['list', ['list', 'scan']],
  ['write', ['create', 'update', 'patch']],
  ['delete', ['delete', 'delete_versions']],
  ['delete for good', ['destroy', 'delete_metadata']],
  ['restore', ['undelete']],
  ['change settings', ['update_metadata', 'patch_metadata']],
];

/** @param {string[]} actions */
const inWords = (actions) =>
  WORDS.flatMap(([word, meant]) => (meant.some((one) => actions.includes(one)) ? word : [])).join(', ');

export const map = {
  title: 'Map of access',
  about: 'Who gets which secrets, through which groups and policies.',
  tabs: { map: 'Map', explain: 'Explain a request' },
  tooLarge: 'There is too much to draw at once. Search for a name or a folder to see its map.',
  allPaths: (count = 0) => `All ${count} paths of access`,
  ofPerson: 'Secrets and folders',
  search: 'Person, group, workload, secret or folder',
  show: 'Show',
  group: (name = '') => `${name} (group)`,
  role: (name = '', mount = '') => `${name} (role in ${mount})`,
  several: 'Several names fit. Choose one of the suggestions.',
  unknown: 'No person, group or workload has this name. A path begins with its engine, such as secret/.',
  none: 'No policy gives access here',
  noneFound: 'No access was found in the part that was examined',
  onlyGroups: 'There are many people, so this shows only groups and roles. Search for a person or a folder to see all.',
  disabled: 'This person is disabled, and so has no access.',
  columns: ['Who', 'Through', 'Policy', 'Secrets'],
  kinds: /** @type {Record<string, string>} */ ({
    entity: 'Person',
    group: 'Group',
    user: 'User',
    role: 'Role',
    token: 'Token',
    access_role: 'Temporary access, on request',
    emergency_access: 'Emergency access',
  }),
  workload: 'Workload',
  policy: 'Policy',
  directly: 'Directly',
  inherited: 'Through a subgroup',
  groupHere: 'A group of this namespace',
  everything: 'Everything else',
  effects: /** @type {Record<string, (actions: string[]) => string>} */ ({
    allowed: inWords,
    approval: (actions) => `${inWords(actions)}, after an approval`,
    denied: (actions) => (actions.includes('read') ? 'Denied' : `Cannot ${inWords(actions)}`),
    no_access: () => 'No access',
    mistake: () => 'The rule has no effect',
  }),
  conditional: ', with conditions',
  mistakes: 'These rules have no effect:',
  /** @param {string} policy @param {string} path @param {string} reason */
  mistake: (policy, path, reason) => `${path} in the policy ${policy}: ${reason}`,
  /** @param {string} from @param {string} to */
  change: (from, to) => `Change ${from} → ${to}`,
  hint: 'Where paths overlap, the most specific one decides. Root tokens can do everything.',
  asTable: 'As a table',
  filter: 'Filter the paths of access',
};
