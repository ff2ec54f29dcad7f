// The views that need a login. Each `path` is here again, so that a view is only loaded when somebody opens it.

/** The first that fits counts. */
export const ROUTES = /** @type {import('./app.js').Route[]} */ ([
  // Secrets
  ['secrets/**/?new', () => import('./views/secrets/secret-new.js')],
  ['secrets/**/?grid', () => import('./views/secrets/grid.js')],
  ['secrets/**/', () => import('./views/secrets/folder.js')],
  ['secrets/**?edit', () => import('./views/secrets/secret-edit.js')],
  ['secrets/**?compare', () => import('./views/secrets/secret-compare.js')],
  ['secrets/**', () => import('./views/secrets/secret.js')],

  // Credentials
  ['credentials/', () => import('./views/credentials/credentials.js')],
  ['credentials/**', () => import('./views/credentials/credential.js')],

  // Engines, auth methods and audit devices
  ['setup/engines', () => import('./views/mounts/engines.js')],
  ['setup/engines/**/', () => import('./views/mounts/engine.js')],
  ['setup/engines/**', () => import('./views/mounts/engine-object.js')],
  ['setup/server', () => import('./views/mounts/server.js')],
  ['setup/server/**', () => import('./views/mounts/server-object.js')],
  ['access/logins', () => import('./views/mounts/logins.js')],
  ['access/logins/**/', () => import('./views/mounts/login-method.js')],
  ['access/logins/**', () => import('./views/mounts/login-role.js')],
  ['operations/audit', () => import('./views/mounts/audit.js')],

  // Guides and tools
  ['setup/guides', () => import('./views/guides/guides.js')],
  ['setup/guides/:id', () => import('./views/guides/guide.js')],
  ['tools/transit', () => import('./views/tools/transit.js')],
  ['tools/transit/**', () => import('./views/tools/transit-key.js')],
  ['tools/console', () => import('./views/tools/console.js')],

  // Policies
  ['access/policies?new', () => import('./views/policies/policy-new.js')],
  ['access/policies', () => import('./views/policies/policies.js')],
  ['access/policies/**', () => import('./views/policies/policy.js')],
  ['access/map', () => import('./views/policies/map.js')],

  // Approvals and namespaces
  ['approvals', () => import('./views/approvals/inbox.js')],
  ['approvals/:accessor', () => import('./views/approvals/request.js')],
  ['setup/namespaces', () => import('./views/namespaces/namespaces.js')],

  // Applications
  ['access/applications', () => import('./views/applications/applications.js')],
  ['access/applications/**', () => import('./views/applications/application.js')],

  // Identity
  ['access/people', () => import('./views/identity/people.js')],
  ['access/people/group/:id', () => import('./views/identity/group.js')],
  ['access/people/:id', () => import('./views/identity/entity.js')],
  ['access/tokens', () => import('./views/identity/tokens.js')],
  ['access/mfa', () => import('./views/identity/mfa.js')],
  ['access/oidc', () => import('./views/identity/oidc.js')],
  ['access/oidc/:name', () => import('./views/identity/oidc-client.js')],
  ['account', () => import('./views/identity/account.js')],

  // Inventories
  ['inventory/certificates', () => import('./views/inventories/certificates.js')],
  ['inventory/shares', () => import('./views/inventories/shares.js')],
  ['inventory/audit', () => import('./views/inventories/audit.js')],
  ['inventory/audit/:id', () => import('./views/inventories/refusal.js')],
  ['inventory/leases', () => import('./views/inventories/leases.js')],
  ['inventory/old-secrets', () => import('./views/inventories/overdue.js')],
  ['inventory/unused', () => import('./views/inventories/unused.js')],

  // Operations
  ['home', () => import('./views/operations/home.js')],
  ['inventory/kubernetes', () => import('./views/operations/kubernetes.js')],
  ['operations/health', () => import('./views/operations/health.js')],
  ['operations/seals', () => import('./views/operations/seals.js')],
  ['operations/snapshots', () => import('./views/operations/snapshots.js')],

  // Addresses that lead elsewhere
  ['vault/identity/oidc/provider/:name/authorize', () => import('./views/session/authorize.js')],
  ['tools/compare', () => import('./views/secrets/compare.js')],
  ['vault/...', () => import('./views/bookmark.js')],
  [':area/', () => import('./views/area.js')],
]);
