// The verbs of the sentences about audit entries: what was done, and what was only tried.

/** @typedef {[past: string, attempt: string]} Verbs */
/** @typedef {[operation: string, path: RegExp, verbs: Verbs]} Sentence The group of the pattern follows the verb. */

export const activity = {
  /** @param {string} attempt */
  tried: (attempt) => `tried to ${attempt}`,
  /** @param {string} attempt */
  asked: (attempt) => `asked to ${attempt}`,
  /** @param {string} attempt */
  began: (attempt) => `began to ${attempt}`,
  /** @param {boolean} isApproval @param {string} requester @param {boolean} isAccess */
  decided: (isApproval, requester, isAccess) =>
    `${isApproval ? 'approved' : 'denied or withdrew'} the request of ${requester} for${isAccess ? ' the access' : ''}`,
  history: 'Activity',
  overview: 'Overview',
  created: 'created',
  in: ' in',
  beginsLogin: /** @type {Verbs} */ (['began a login at', 'begin a login at']),
  refusedLogin: {
    role: 'Role',
    user: 'User',
    /** @param {string} kind */
    kind: (kind) => kind.charAt(0).toUpperCase() + kind.slice(1),
    notVerified: 'not verified',
  },
  identity: {
    objects: { group: 'the group', entity: 'the person' },
    created: 'created',
    deleted: 'deleted',
    /** @param {boolean} isDisabled */
    switched: (isDisabled) => (isDisabled ? 'disabled' : 'enabled'),
    and: ' and ',
    changed: 'changed',
    saved: 'saved',
    unchanged: ' without a change',
    renamed: 'renamed from',
    added: 'added',
    removed: 'removed',
    /** @param {number} count */
    policies: (count) => (count === 1 ? 'the policy' : 'the policies'),
    metadata: 'changed the metadata',
    /** @param {number} count */
    omitted: (count) => `and ${count} more`,
  },
  plain: /** @type {Record<string, Verbs>} */ ({
    read: ['read', 'read'],
    list: ['listed', 'list'],
    scan: ['listed', 'list'],
    update: ['wrote to', 'write to'],
    delete: ['deleted', 'delete'],
  }),
  /** By the operation, and the first segment of the path in a KV engine. */
  secrets: /** @type {Record<string, Verbs | undefined>} */ ({
    'read data': ['read', 'read'],
    'update data': ['changed', 'change'],
    'delete data': ['deleted', 'delete'],
    'read metadata': ['looked at the details of', 'look at the details of'],
    'read subkeys': ['looked at the field names of', 'look at the field names of'],
    'list metadata': ['listed', 'list'],
    'update metadata': ['changed the details of', 'change the details of'],
    'delete metadata': ['deleted all versions of', 'delete all versions of'],
    'update delete': ['deleted a version of', 'delete a version of'],
    'update undelete': ['undeleted a version of', 'undelete a version of'],
    'update destroy': ['destroyed a version of', 'destroy a version of'],
  }),
  /** @type {Sentence[]} */
  logins: [
    ['update', /^auth\/(.+?\/)login(\/|$)/, ['logged in at', 'log in at']],
    ['read', /^auth\/(.+?\/)oidc\/callback$/, ['logged in at', 'log in at']],
  ],
  /** @type {Sentence[]} */
  others: [
    ['update', /^auth\/token\/revoke-self$/, ['logged out', 'log out']],
    ['update', /^auth\/token\/create/, ['created a token', 'create a token']],
    ['update', /^auth\/token\/revoke/, ['revoked a token', 'revoke a token']],
    ['update', /^auth\/.+?\/users\/([^/]+)$/, ['saved the user', 'save the user']],
    ['update', /^auth\/(.+?\/roles?\/[^/]+)(?:\/policies)?$/, ['saved the role', 'save the role']],
    ['update', /^sys\/(?:policy|policies\/acl)\/(.+)/, ['saved the policy', 'save the policy']],
    ['delete', /^sys\/(?:policy|policies\/acl)\/(.+)/, ['deleted the policy', 'delete the policy']],
    ['update', /^identity\/group$/, ['saved a group', 'save a group']],
    ['update', /^identity\/group\/(?:name|id)\/(.+)/, ['saved the group', 'save the group']],
    ['delete', /^identity\/group\/(?:name|id)\/(.+)/, ['deleted the group', 'delete the group']],
    ['update', /^identity\/group-alias$/, ['linked a group to a login', 'link a group to a login']],
    ['update', /^identity\/entity$/, ['saved a person', 'save a person']],
    ['update', /^identity\/entity\/(?:name|id)\/(.+)/, ['saved the person', 'save the person']],
    ['delete', /^identity\/entity\/(?:name|id)\/(.+)/, ['deleted the person', 'delete the person']],
    ['update', /^auth\/token\/renew/, ['renewed a token', 'renew a token']],
    ['read', /^auth\/token\/lookup-self$/, ['looked up their token', 'look up their token']],
    ['update', /^sys\/(?:leases\/)?renew/, ['renewed a lease', 'renew a lease']],
    ['update', /^sys\/capabilities-self$/, ['looked up their rights', 'look up their rights']],
    ['update', /^sys\/audit-entries$/, ['searched the activity', 'search the activity']],
    ['read', /^sys\/doctor$/, ['checked the server’s health', 'check the server’s health']],
    ['update', /^sys\/mounts\/(?!.*\/tune$)(.+)/, ['enabled the secrets engine', 'enable the secrets engine']],
    ['update', /^sys\/auth\/([^/]+)$/, ['enabled the auth method', 'enable the auth method']],
    ['update', /^sys\/audit\/(.+)/, ['enabled the audit device', 'enable the audit device']],
    ['delete', /^sys\/audit\/(.+)/, ['disabled the audit device', 'disable the audit device']],
    ['delete', /^sys\/mounts\/(.+)/, ['disabled the secrets engine', 'disable the secrets engine']],
    ['delete', /^sys\/auth\/(.+)/, ['disabled the auth method', 'disable the auth method']],
    [
      'update',
      /^sys\/storage\/raft\/snapshot-auto\/config\/(.+)/,
      ['saved the snapshot schedule', 'save the snapshot schedule'],
    ],
    ['update', /^sys\/storage\/raft\/snapshot(?:-force)?$/, ['restored a snapshot', 'restore a snapshot']],
    ['update', /^sys\/access\/request\/(.+)/, ['requested the access', 'request the access']],
    ['update', /^sys\/control-group\/authorize$/, ['approved a request', 'approve a request']],
    ['update', /^sys\/control-group\/deny$/, ['denied or withdrew a request', 'deny or withdraw a request']],
    ['update', /^sys\/wrapping\/wrap$/, ['created a one-time link or token', 'create a one-time link or token']],
    ['update', /^sys\/wrapping\/unwrap$/, ['opened a one-time link or token', 'open a one-time link or token']],
    ['update', /^sys\/seal$/, ['sealed the server', 'seal the server']],
    ['read', /^sys\/storage\/raft\/snapshot$/, ['downloaded a snapshot', 'download a snapshot']],
    ['read', /^(.+\/(?:static-)?creds\/.+)/, ['got credentials from', 'get credentials from']],
    ['update', /^(.+\/issue\/.+)/, ['got a certificate from', 'get a certificate from']],
  ],
};
