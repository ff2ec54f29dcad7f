// Menus and dialogs, after the first view. They have to work when the server does not answer any more.

import '../parts/command.js';
import '../parts/confirm.js';
import '../parts/dialog.js';
import '../parts/frame/calls.js';
import '../parts/frame/finder.js';
import '../parts/inventories/audit-entries.js';
import '../parts/inventories/share.js';
import '../parts/secrets/bulk-actions.js';
import '../parts/secrets/field-form.js';
import '../parts/secrets/restore.js';
import '../parts/secrets/secret-access.js';
import '../parts/secrets/secret-actions.js';
import '../parts/secrets/secret-details.js';
import '../parts/secrets/secret-history.js';
import '../parts/secrets/secret-panels.js';
import '../parts/session/expired.js';
import '../parts/session/oidc.js';
