// The texts of people, groups and tokens.

export const identity = {
  people: {
    title: 'People',
    about: 'An entity is one person or program, with all ways to log in. Groups give policies to several entities.',
    entities: 'Entities',
    groups: 'Groups',
    name: 'Name',
    logins: 'Logins',
    members: 'Members',
    filter: 'Filter names and logins',
    noEntities: 'Nobody has logged in yet',
    noEntitiesHint: 'Coffer creates an entity when somebody logs in for the first time.',
    noGroups: 'There are no groups',
    noGroupsHint: 'A group gives its policies to all members.',
    noMatch: 'Nothing fits the filter',
    newGroup: 'New group',
    policies: 'Policies',
    policiesHint: 'Separated by commas. They are added to those of the login.',
    create: 'Create',
    save: 'Save',
    edit: 'Edit',
    editTitle: 'Edit details',
    /** @param {string} name */
    saved: (name) => `Saved ${name}`,
    disabled: 'Disabled',
    disabledHint: 'Nobody can use the tokens of this entity.',
    disable: 'Disable',
    enable: 'Enable',
    /** @param {string} name */
    wasDisabled: (name) => `Disabled ${name}`,
    /** @param {string} name */
    wasEnabled: (name) => `Enabled ${name}`,
    inGroups: 'Groups',
    created: 'Created',
    updated: 'Changed',
    id: 'ID',
    loginName: 'Name at the login',
    method: 'Method',
    noLogins: 'This entity has no logins',
    noLoginsHint: 'It stays for its groups and details, until somebody deletes it.',
    noMembers: 'This group has no members',
    noMembersHint: 'Edit the group to add some.',
    membersHint: 'Names of entities, separated by commas',
    /** @param {string} name */
    unknownEntity: (name) => `There is no entity called ${name}.`,
    /** @param {string} name */
    manyEntities: (name) => `Several entities are called ${name}. Use the ID of one.`,
    external: 'Members come from the login method.',
    delete: 'Delete',
    /** @param {string} name */
    deleteTitle: (name) => `Delete ${name}`,
    deleteGroupHint: 'Its members lose the policies of the group at once.',
    /** @param {string} name */
    deleted: (name) => `Deleted ${name}`,
    needsName: 'The group needs a name.',
    groupExists: 'There is a group with this name. Open it to change it.',
  },

  tokens: {
    title: 'Tokens',
    about: 'Everybody who is logged in holds a token. Accessors name tokens without giving them away.',
    filter: 'Filter tokens',
    name: 'Name',
    policies: 'Policies',
    created: 'Created',
    ends: 'Ends',
    never: 'never',
    accessor: 'Accessor',
    yours: 'you',
    revoke: 'Revoke',
    /** @param {string} name */
    revokeOf: (name) => `Revoke the token of ${name}`,
    revokeTitle: 'Revoke this token',
    /** @param {string} name */
    revokeHint: (name) => `${name} is logged out at once, and loses the credentials that the token has created.`,
    /** @param {string} name */
    revoked: (name) => `Revoked the token of ${name}`,
    unnamed: 'a token without a name',
    /** @param {number} shown @param {number} all */
    count: (shown, all) => `${shown} of ${all} tokens`,
    more: 'Show more',
    none: 'There are no tokens',
    noMatch: 'No token fits the filter',
    actions: 'Actions',
    explain: 'Explain a request',
    details: 'Details',
    path: 'Created at',
    uses: 'Uses left',
    unlimited: 'unlimited',
    entity: 'Entity',
  },
};
