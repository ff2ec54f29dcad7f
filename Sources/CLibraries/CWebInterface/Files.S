// The files of the web interface, copied into the program by the assembler. Each one needs a line in this list.
// The test `embedsEveryFile` finds those that are missing.
#define FILES \
  FILE("app.css") \
  FILE("app.js") \
  FILE("areas.css") \
  FILE("icon.svg") \
  FILE("index.html") \
  FILE("lib/api.js") \
  FILE("lib/dom.js") \
  FILE("lib/icons.js") \
  FILE("lib/json.js") \
  FILE("lib/keys.js") \
  FILE("lib/paths.js") \
  FILE("lib/rights.js") \
  FILE("lib/router.js") \
  FILE("lib/session.js") \
  FILE("lib/signals.js") \
  FILE("lib/window.js") \
  FILE("parts/api-path.js") \
  FILE("parts/batches.js") \
  FILE("parts/changes.js") \
  FILE("parts/ciphertext.js") \
  FILE("parts/clipboard.js") \
  FILE("parts/code-editor.js") \
  FILE("parts/command.js") \
  FILE("parts/credentials/aws.js") \
  FILE("parts/credentials/countdown.js") \
  FILE("parts/credentials/credentials.js") \
  FILE("parts/credentials/kubernetes.js") \
  FILE("parts/credentials/lease.js") \
  FILE("parts/credentials/login.js") \
  FILE("parts/credentials/pki.js") \
  FILE("parts/credentials/ssh-certificate.js") \
  FILE("parts/credentials/ssh.js") \
  FILE("parts/credentials/totp.js") \
  FILE("parts/dialog.js") \
  FILE("parts/download.js") \
  FILE("parts/fields.js") \
  FILE("parts/filter.js") \
  FILE("parts/frame/areas.js") \
  FILE("parts/frame/bookmarks.js") \
  FILE("parts/frame/calls.js") \
  FILE("parts/frame/finder.js") \
  FILE("parts/frame/frame.js") \
  FILE("parts/frame/search-index.js") \
  FILE("parts/frame/search.js") \
  FILE("parts/handed-over.js") \
  FILE("parts/identity/group-dialog.js") \
  FILE("parts/identity/identity.js") \
  FILE("parts/menu.js") \
  FILE("parts/mounts/auth-methods.js") \
  FILE("parts/mounts/method-dialog.js") \
  FILE("parts/mounts/mounts.js") \
  FILE("parts/name-picker.js") \
  FILE("parts/operations/chart.js") \
  FILE("parts/operations/cluster.js") \
  FILE("parts/page.js") \
  FILE("parts/policies/add-rule.js") \
  FILE("parts/policies/explanation.js") \
  FILE("parts/policies/hcl-colours.js") \
  FILE("parts/policies/policy-editor.js") \
  FILE("parts/policies/policy-list.js") \
  FILE("parts/secrets/browse.js") \
  FILE("parts/secrets/diff.js") \
  FILE("parts/secrets/env-file.js") \
  FILE("parts/secrets/env-paste.js") \
  FILE("parts/secrets/kv.js") \
  FILE("parts/secrets/merge-dialog.js") \
  FILE("parts/secrets/merge.js") \
  FILE("parts/secrets/pasted.js") \
  FILE("parts/secrets/path-title.js") \
  FILE("parts/secrets/secret-actions.js") \
  FILE("parts/secrets/secret-fields.js") \
  FILE("parts/secrets/secret-history.js") \
  FILE("parts/secrets/secret-tree.js") \
  FILE("parts/session/expired.js") \
  FILE("parts/session/login.js") \
  FILE("parts/session/oidc.js") \
  FILE("parts/states.js") \
  FILE("parts/table.js") \
  FILE("parts/tabs.js") \
  FILE("parts/time.js") \
  FILE("parts/toast.js") \
  FILE("parts/tree.js") \
  FILE("parts/value-row.js") \
  FILE("parts/value.js") \
  FILE("routes.js") \
  FILE("texts.js") \
  FILE("texts/access.js") \
  FILE("texts/credentials.js") \
  FILE("texts/identity.js") \
  FILE("texts/inventories.js") \
  FILE("texts/operations.js") \
  FILE("texts/secrets.js") \
  FILE("texts/setup.js") \
  FILE("views/absent.js") \
  FILE("views/area.js") \
  FILE("views/bookmark.js") \
  FILE("views/credentials/credential.js") \
  FILE("views/credentials/credentials.js") \
  FILE("views/identity/entity.js") \
  FILE("views/identity/group.js") \
  FILE("views/identity/people.js") \
  FILE("views/identity/tokens.js") \
  FILE("views/inventories/leases.js") \
  FILE("views/inventories/overdue.js") \
  FILE("views/mounts/audit.js") \
  FILE("views/mounts/login-method.js") \
  FILE("views/mounts/login-role.js") \
  FILE("views/mounts/logins.js") \
  FILE("views/operations/health.js") \
  FILE("views/operations/seals.js") \
  FILE("views/operations/snapshots.js") \
  FILE("views/operations/start.js") \
  FILE("views/policies/explain.js") \
  FILE("views/policies/policies.js") \
  FILE("views/policies/policy-new.js") \
  FILE("views/policies/policy.js") \
  FILE("views/policies/refusal.js") \
  FILE("views/policies/refusals.js") \
  FILE("views/secrets/folder.js") \
  FILE("views/secrets/secret-compare.js") \
  FILE("views/secrets/secret-edit.js") \
  FILE("views/secrets/secret-new.js") \
  FILE("views/secrets/secret.js") \
  FILE("views/session/authorize.js") \
  FILE("views/session/callback.js") \
  FILE("views/session/login.js") \
  FILE("views/session/open.js")

// The preprocessor notes every file that it was asked about, so a change to one of them causes a new build.
#define FILE(path) && __has_include(path)
#if !(1 FILES)
#error "a file in this list does not exist below Sources/Server/WebInterface/Files"
#endif
#undef FILE

// One record for each file: its name with a NUL, its size in 8 bytes, its content.
.macro record path
  .asciz "\path"
  .quad 2f - 1f
1:
  .incbin "\path"
2:
.endm

.section .rodata
.globl coffer_web_interface_begin
.globl coffer_web_interface_end
coffer_web_interface_begin:
#define FILE(path) record path;
FILES
coffer_web_interface_end:

.section .note.GNU-stack,"",%progbits
