// The texts of the warning that configuration as code would undo a change.

export const ownership = {
  title: 'Configuration as code will undo this',
  about: 'A change here lasts only until the files are applied again. To make it last, change them in Git.',
  anyway: 'Change it for now',
  unchanged: 'Nothing was changed.',
  lines: 'the lines for Git',
  /** @param {string} owner @param {string} [position] */
  place: (owner, position) => `${position ? `${position} of ` : ''}the files “${owner}”`,
  /** @param {string} place */
  replace: (place) => `Replace the block in ${place} by this one. Keep its references to secrets and variables.`,
  /** @param {string} place */
  add: (place) => `Add this block to ${place}:`,
  withPolicy: 'The lines begin with its new policy. Add that, too, unless the files have it.',
  inApplication:
    'Add these lines to its block, if the secret is in the engine that kv_mount names. If the path belongs to another ' +
    'application, let that one share it, and add it to reads instead.',
  /** @param {string} place */
  remove: (place) => `Delete the block in ${place}.`,
  /** @param {string} path @param {string} place */
  edit: (path, place) => `Make the same change to ${path} in ${place}.`,
  /** @param {string} path @param {string} name @param {string} place */
  ofApplication: (path, name, place) => `${path} is generated from the application ${name}. Change that in ${place}.`,
};
