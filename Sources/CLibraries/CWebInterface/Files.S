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
  FILE("parts/add-rule.js") \
  FILE("parts/api-path.js") \
  FILE("parts/areas.js") \
  FILE("parts/auth-methods.js") \
  FILE("parts/batches.js") \
  FILE("parts/browse.js") \
  FILE("parts/calls.js") \
  FILE("parts/changes.js") \
  FILE("parts/chart.js") \
  FILE("parts/ciphertext.js") \
  FILE("parts/clipboard.js") \
  FILE("parts/cluster.js") \
  FILE("parts/code-editor.js") \
  FILE("parts/command.js") \
  FILE("parts/countdown.js") \
  FILE("parts/credential-aws.js") \
  FILE("parts/credential-kubernetes.js") \
  FILE("parts/credential-login.js") \
  FILE("parts/credential-pki.js") \
  FILE("parts/credential-ssh.js") \
  FILE("parts/credential-totp.js") \
  FILE("parts/credentials.js") \
  FILE("parts/dialog.js") \
  FILE("parts/diff.js") \
  FILE("parts/download.js") \
  FILE("parts/env-file.js") \
  FILE("parts/env-paste.js") \
  FILE("parts/expired.js") \
  FILE("parts/explanation.js") \
  FILE("parts/fields.js") \
  FILE("parts/filter.js") \
  FILE("parts/finder.js") \
  FILE("parts/frame.js") \
  FILE("parts/group-dialog.js") \
  FILE("parts/handed-over.js") \
  FILE("parts/hcl-colours.js") \
  FILE("parts/identity.js") \
  FILE("parts/kv.js") \
  FILE("parts/lease.js") \
  FILE("parts/login.js") \
  FILE("parts/menu.js") \
  FILE("parts/merge-dialog.js") \
  FILE("parts/merge.js") \
  FILE("parts/method-dialog.js") \
  FILE("parts/mounts.js") \
  FILE("parts/oidc.js") \
  FILE("parts/page.js") \
  FILE("parts/pasted.js") \
  FILE("parts/path-title.js") \
  FILE("parts/policy-editor.js") \
  FILE("parts/policy-list.js") \
  FILE("parts/secret-actions.js") \
  FILE("parts/secret-fields.js") \
  FILE("parts/secret-history.js") \
  FILE("parts/secret-tree.js") \
  FILE("parts/ssh-certificate.js") \
  FILE("parts/states.js") \
  FILE("parts/table.js") \
  FILE("parts/tabs.js") \
  FILE("parts/time.js") \
  FILE("parts/toast.js") \
  FILE("parts/tree.js") \
  FILE("parts/value-row.js") \
  FILE("parts/value.js") \
  FILE("texts.js") \
  FILE("texts/access.js") \
  FILE("texts/credentials.js") \
  FILE("texts/operations.js") \
  FILE("views/absent.js") \
  FILE("views/area.js") \
  FILE("views/audit.js") \
  FILE("views/authorize.js") \
  FILE("views/callback.js") \
  FILE("views/credential.js") \
  FILE("views/credentials.js") \
  FILE("views/entity.js") \
  FILE("views/explain.js") \
  FILE("views/folder.js") \
  FILE("views/group.js") \
  FILE("views/health.js") \
  FILE("views/leases.js") \
  FILE("views/login-method.js") \
  FILE("views/login-role.js") \
  FILE("views/login.js") \
  FILE("views/logins.js") \
  FILE("views/open.js") \
  FILE("views/overdue.js") \
  FILE("views/people.js") \
  FILE("views/policies.js") \
  FILE("views/policy-new.js") \
  FILE("views/policy.js") \
  FILE("views/refusal.js") \
  FILE("views/refusals.js") \
  FILE("views/seals.js") \
  FILE("views/secret-compare.js") \
  FILE("views/secret-edit.js") \
  FILE("views/secret-new.js") \
  FILE("views/secret.js") \
  FILE("views/snapshots.js") \
  FILE("views/start.js") \
  FILE("views/tokens.js")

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
