// The labels, hints and usual values of the common forms, by the names of their fields.

const KNOWN_PEOPLE = 'People appear here after their first login, or after “Add a colleague”.';

const LOGIN = {
  token_policies: { label: 'Policies', help: 'A change applies from the next login.' },
  token_ttl: {
    label: 'A login lasts',
    help: 'Empty means the default of the auth method.',
    shortcuts: ['1 hour', '8 hours', '1 day'],
  },
  token_max_ttl: { label: 'With renewals, at most', help: 'After that, a new login is needed.' },
  token_explicit_max_ttl: { label: 'Hard limit', help: 'It also ends logins that have a renewal period.' },
  token_period: { label: 'Renewal period', help: 'A login that is renewed this often never expires.' },
  token_bound_cidrs: { label: 'Only from these networks', help: '', example: 'Such as 10.0.0.0/8, 192.168.1.5' },
  token_no_default_policy: { label: 'Without the default policy', help: 'Renewing and logging out then need a rule.' },
  token_num_uses: { label: 'Requests for each login', help: '0 means no limit.' },
  token_type: { label: 'Kind of token', help: 'Batch tokens cannot be revoked.' },
};

export const designs = {
  user: {
    ...LOGIN,
    password: { help: 'At most 72 bytes.' },
    password_hash: { label: 'Hash instead of a password', help: 'A bcrypt hash from another system.' },
  },
  kubernetesRole: {
    ...LOGIN,
    bound_service_account_names: {
      help: 'Pods with one of these can log in.',
      example: 'Such as shop, worker',
      anyLabel: 'Every ServiceAccount',
    },
    bound_service_account_namespaces: {
      help: 'Where these pods run.',
      example: 'Such as production, staging',
      anyLabel: 'Every namespace',
    },
    bound_service_account_namespace_selector: {
      label: 'Also namespaces with these labels',
      help: 'A label selector in JSON or YAML.',
    },
    audience: { help: 'Only tokens that were issued for this audience are accepted.', shortcuts: ['vault'] },
    alias_name_source: {
      label: 'Recognise a ServiceAccount by',
      help: '',
      among: /** @type {[string, string][]} */ ([
        ['serviceaccount_uid', 'Its UID, which changes if it is created again'],
        ['serviceaccount_name', 'Its namespace and name'],
      ]),
    },
  },
  entity: {
    name: { help: 'Tables, approvals and audit entries show it. Logins do not depend on it.' },
    policies: { help: 'They are added to those of the login and of the groups.' },
    metadata: { help: '' },
  },
  group: {
    name: { help: '' },
    policies: { help: 'All members get them, also those of subgroups.' },
    member_entity_ids: { help: KNOWN_PEOPLE },
    member_group_ids: { help: 'Their members are members here, too.' },
    metadata: { help: '' },
  },
  namespace: {
    custom_metadata: { label: 'Notes', help: 'Such as who owns it. The list of namespaces shows them.' },
  },
  mfaMethod: {
    method_name: { label: 'Name', help: 'The login page shows it.', example: 'Such as phone' },
    issuer: { label: 'Name in the app', help: 'Authenticator apps show it beside the code.', example: 'Such as Acme' },
    period: { label: 'A code lasts', help: 'Most apps support only 30 seconds.' },
    skew: { label: 'Older or newer codes to accept', help: '0 or 1, for clocks that differ.' },
    qr_size: { label: 'Size of the QR code', help: 'In pixels. 0 shows only the key.' },
    max_validation_attempts: { label: 'Wrong codes before a pause', help: '' },
  },
  mfaEnforcement: {
    mfa_method_ids: { label: 'Ask for a code of', help: 'One of them is enough.' },
    auth_method_accessors: { label: 'At every login with', help: '' },
    identity_group_ids: { label: 'From the members of', help: '' },
    identity_entity_ids: { label: 'From these people', help: KNOWN_PEOPLE },
    auth_method_types: { label: 'At every login of the type', help: 'This covers future auth methods, too.' },
  },
  snapshots: {
    interval: { label: 'Take one every', help: '', shortcuts: ['1 hour', '6 hours', '1 day'] },
    schedule: { label: 'Or at fixed times', help: 'Cron format in UTC, such as “0 3 * * *”. Empty the interval.' },
    retain: { label: 'Snapshots to keep', help: 'Older ones are deleted.' },
    path_prefix: { label: 'Folder', help: '' },
    file_prefix: { label: 'File names begin with', help: '' },
    aws_s3_bucket: { label: 'Bucket', help: '' },
    aws_s3_region: { label: 'Region', help: '', example: 'Such as eu-central-1' },
    aws_s3_endpoint: { label: 'Address', help: 'For services other than Amazon’s.' },
    aws_access_key_id: { label: 'Access key', help: 'Leave it empty to use the server’s own credentials.' },
    aws_secret_access_key: { label: 'Secret key', help: '' },
    aws_session_token: { label: 'Session token' },
    aws_s3_disable_tls: { label: 'Connect without TLS' },
    aws_s3_force_path_style: { label: 'Put the bucket into the path' },
    aws_s3_server_side_encryption: { label: 'Let S3 encrypt the files' },
    aws_s3_enable_kms: { label: 'Let KMS encrypt the files' },
    aws_s3_kms_key: { label: 'KMS key' },
    google_gcs_bucket: { label: 'Bucket', help: '' },
    google_service_account_key: { label: 'Key of the service account' },
    google_endpoint: { label: 'Address' },
    google_disable_tls: { label: 'Connect without TLS' },
    azure_container_name: { label: 'Container', help: '' },
    azure_account_name: { label: 'Storage account', help: '' },
    azure_account_key: { label: 'Account key' },
    azure_endpoint: { label: 'Address' },
  },
};
