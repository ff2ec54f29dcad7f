// The paths and capabilities that a rule can name, and the text of new rules.

/**
 * @typedef {{ description?: string, get?: { parameters?: { name: string, required?: boolean }[] }, post?: object,
 *   patch?: object, delete?: object, 'x-vault-createSupported'?: boolean, 'x-vault-sudo'?: boolean,
 *   'x-vault-unauthenticated'?: boolean }} PathItem
 */
/** @typedef {{ path: string, about: string, capabilities: string[] }} RuleTarget */

export const CAPABILITIES = ['read', 'list', 'scan', 'create', 'update', 'patch', 'delete', 'sudo'];

/**
 * The routes of an OpenAPI document as paths of rules.
 * @param {Record<string, PathItem>} paths
 * @returns {RuleTarget[]}
 */
export const targetsIn = (paths) =>
  Object.entries(paths)
    .filter(([, item]) => !item['x-vault-unauthenticated'])
    .map(([template, item]) => {
      const list = item.get?.parameters?.find(({ name }) => name === 'list');
      /** @type {Record<string, unknown>} */
      const has = {
        read: item.get && !list?.required,
        list,
        create: item['x-vault-createSupported'],
        update: item.post,
        patch: item.patch,
        delete: item.delete,
        sudo: item['x-vault-sudo'] || [item.get, item.post, item.delete].some((one) => one && 'x-coffer-sudo' in one),
      };
      // A rule without the last slash matches lists and all other requests.
      const path = template
        .replace(/^\/|\/$/g, '')
        .replace(/\{\w+\}$/, '*')
        .replace(/\{\w+\}/g, '+');
      return { path, about: item.description ?? '', capabilities: CAPABILITIES.filter((name) => has[name]) };
    });

/**
 * What the routes near a path support, or everything for an unknown path. The server checks the finished rule.
 * @param {string} path
 * @param {RuleTarget[]} targets
 */
export function capabilitiesAt(path, targets) {
  const mine = path.replace(/\/$/, '').split('/');
  const near = targets.filter((target) => {
    const theirs = target.path.split('/');
    for (const [index, segment] of mine.entries()) {
      if (index === theirs.length) return segment === '*' && target.capabilities.includes('list');
      if (segment.endsWith('*') || theirs[index] === '*') return true;
      if (segment !== theirs[index] && segment !== '+' && theirs[index] !== '+') return false;
    }
    return mine.length === theirs.length;
  });
  return CAPABILITIES.filter((name) => !near.length || near.some(({ capabilities }) => capabilities.includes(name)));
}

/**
 * @param {string} path
 * @param {string[]} capabilities
 * @param {string[]} versioned the mounts of KV version 2, which lists its secrets below `metadata/`
 */
export function rulesFor(path, capabilities, versioned) {
  const mount = versioned.find((one) => path.startsWith(`${one}data/`));
  if (!mount || !capabilities.includes('list')) return rule(path, capabilities);
  const others = capabilities.filter((name) => name !== 'list');
  const listing = rule(`${mount}metadata/${path.slice(`${mount}data/`.length)}`, ['list']);
  return others.length ? withRule(rule(path, others), listing) : listing;
}

/** @param {string} path @param {string[]} capabilities */
const rule = (path, capabilities) =>
  `path ${JSON.stringify(path)} {\n  capabilities = [${capabilities.map((name) => `"${name}"`).join(', ')}]\n}\n`;

/** @param {string} policy @param {string} added */
export const withRule = (policy, added) => `${policy.trim() && `${policy.trimEnd()}\n\n`}${added.trim()}\n`;

/** Rules in HCL cannot be added to such a policy. @param {string} policy */
export const isJSON = (policy) => policy.trimStart().startsWith('{');

/**
 * Replaces the path of the rule in a line. The text stays if that line has no such path.
 * @param {string} policy
 * @param {{ line: number, path: string, suggested_path: string }} finding
 */
export const withSuggestion = (policy, { line, path, suggested_path: suggested }) =>
  policy
    .split('\n')
    .map((text, index) => (index + 1 === line ? text.replace(`"${path}"`, () => `"${suggested}"`) : text))
    .join('\n');

/** What each level of access to a folder of KV version 2 needs, by the segment after the mount. */
export const FOLDER_LEVELS = /** @type {Record<string, Record<string, string[]>>} */ ({
  read: { data: ['read'], metadata: ['read', 'list'], subkeys: ['read'] },
  write: {
    data: ['read', 'create', 'update', 'patch', 'delete'],
    metadata: ['read', 'list', 'create', 'update', 'patch'],
    subkeys: ['read'],
    delete: ['update'],
    undelete: ['update'],
  },
});
FOLDER_LEVELS.manage = {
  ...FOLDER_LEVELS.write,
  metadata: [...FOLDER_LEVELS.write.metadata, 'delete'],
  destroy: ['update'],
};

/**
 * All rules for a folder of KV version 2. Empty for other paths, and without a level.
 * @param {string} path below `data/`
 * @param {string} level
 * @param {string[]} versioned
 */
export function folderRules(path, level, versioned) {
  const mount = versioned.find((one) => path.startsWith(`${one}data/`));
  if (!mount || !level) return '';
  const pattern = (path.endsWith('*') ? path : path.replace(/\/?$/, '/*')).slice(`${mount}data/`.length);
  return Object.entries(FOLDER_LEVELS[level])
    .map(([segment, capabilities]) => rule(`${mount}${segment}/${pattern}`, capabilities))
    .join('\n');
}

/**
 * Moves `list` from the rule in a line to `metadata/`. A rule that has more than capabilities, or denies, stays.
 * @param {string} policy
 * @param {{ line: number, path: string }} finding
 * @param {string[]} versioned
 */
export function withListMoved(policy, { line, path }, versioned) {
  if (!versioned.some((mount) => path.startsWith(`${mount}data/`))) return policy;
  const lines = policy.split('\n');
  const rest = lines.splice(line - 1).join('\n');
  const match = /^\s*path\s+"([^"]*)"\s*\{\s*capabilities\s*=\s*\[([\w\s",]*)\]\s*\}/.exec(rest);
  /** @type {string[]} */
  const capabilities = match?.[2].match(/\w+/g) ?? [];
  if (match?.[1] !== path || !capabilities.includes('list') || capabilities.includes('deny')) return policy;
  return [...lines, rulesFor(path, capabilities, versioned).trim() + rest.slice(match[0].length)].join('\n');
}
