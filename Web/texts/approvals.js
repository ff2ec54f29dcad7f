// The texts of the inbox, and of a request that waits for approval.

export const approvals = {
  title: 'Approvals',
  about: 'Requests that need a second person, and access that ends by itself.',
  none: 'No open requests',
  noneHint: 'Your own requests appear here, and those that your groups may approve.',
  ofOthers: 'Requests of others',
  own: 'Your requests',
  what: 'What',
  who: 'Who',
  reason: 'Reason',
  reasonHint: 'Approvers see it, and so do notifications.',
  asked: 'Asked',
  expires: 'Request expires',
  state: 'State',
  states: { pending: 'Waiting', approved: 'Approved', denied: 'Denied', withdrawn: 'Withdrawn' },

  access: 'Temporary access',
  role: 'Role',
  policies: 'Policies',
  duration: 'Duration',
  /** @param {string} usual @param {string} longest */
  durationHint: (usual, longest) => `Such as 30m. Empty means ${usual}. The limit is ${longest}.`,
  request: 'Request',
  /** @param {string} role */
  requestOf: (role) => `Request ${role}`,
  /** @param {string} role @param {string} duration */
  roleFor: (role, duration) => `${role} for ${duration}`,
  send: 'Send the request',
  roles: 'Access roles',
  rolesHint: 'Who may ask for which policies, and who approves.',
  newRole: 'New access role',

  approvers: 'Approvals',
  /** @param {number} count @param {string[]} groups */
  needed: (count, groups) => (count ? `${count} from ${groups.join(' or ')}` : 'None needed'),
  /** @param {{ approvals: number, approvals_given: number, group_names: string[] }} factor */
  progress: (factor) => `${factor.approvals_given} of ${factor.approvals} from ${factor.group_names.join(' or ')}`,
  /** @param {string} name */
  byToken: (name) => `a token named ${name}`,
  allows: 'What this allows',
  absentPolicy: 'This policy does not exist. Whatever is stored under its name later will apply.',
  approvedBy: 'Approved by',
  auditId: 'ID in the audit log',
  otherPaths: 'Also concerns',
  fields: 'Fields of the request',
  approve: 'Approve',
  deny: 'Deny',
  withdraw: 'Withdraw',
  youApproved: 'You have approved this request.',
  waiting: 'Send the link to somebody who may approve. Keep this tab open: only it can continue afterwards.',
  elsewhere: 'Continue in the tab or terminal where you asked.',
  abandoned: 'The person who asked is disabled or deleted, so nobody can perform this request.',
  link: 'the link',
  copyLink: 'Copy the link',
  /** @param {string} state @param {string} name @param {string} reason */
  ended: (state, name, reason) => `${state} by ${name}${reason ? `: ${reason}` : '.'}`,
  perform: { request: 'Perform the request', access: 'Start the access' },
  done: 'The request was performed.',
  shownOnce: 'The request was performed. Its result is shown only now.',
  token: 'token',
  use: 'Use the token in this tab',
  gone: 'This request is no longer open',
  goneHint: 'It was performed or has expired, or the link is for another namespace.',
  toInbox: 'Go to the approvals',
};
