// Runs before the scripts of each page, so that tests do not depend on the speed of the machine.
(() => {
  let requests = 0;
  const counted = (original) =>
    function (...given) {
      requests += 1;
      return original.apply(this, given).finally(() => (requests -= 1));
    };
  window.fetch = counted(fetch);
  Response.prototype.text = counted(Response.prototype.text);
  Response.prototype.blob = counted(Response.prototype.blob);

  // Long timers, such as those of toasts and sessions, run only when a test moves the clock.
  const LONG = 5000;
  // After a short timer, such as a pause in typing, the page asks the server or moves its elements.
  const SHORT = 1000;
  const soon = new Set();
  const real = { now: Date.now, setTimeout: setTimeout.bind(window), clearTimeout: clearTimeout.bind(window) };
  const held = new Map();
  let lastId = 0;
  let ahead = 0;
  Date.now = () => real.now() + ahead;
  window.setTimeout = (action, delay = 0, ...given) => {
    if (delay < SHORT) {
      const id = real.setTimeout(() => soon.delete(id) && action(...given), delay);
      soon.add(id);
      return id;
    }
    if (delay < LONG) return real.setTimeout(action, delay, ...given);
    lastId -= 1;
    held.set(lastId, { due: Date.now() + delay, run: () => action(...given) });
    return lastId;
  };
  window.clearTimeout = (id) => {
    soon.delete(id);
    if (!held.delete(id)) real.clearTimeout(id);
  };

  const topLayer = () => [...document.querySelectorAll('dialog:modal')].at(-1) ?? document;
  // A closed dialog stays until the next frame, and only then does the page act on its answer.
  const isChanging = () => document.querySelector('body[aria-busy=true], dialog:not([open])');
  // Only its busy button tells that an action imports a module. Buttons behind a dialog wait for the person instead.
  const isActing = () => topLayer().querySelector('button[aria-busy=true]:not([data-sample])');

  window.instruments = {
    topLayer,
    isIdle: () => requests === 0 && soon.size === 0 && !isChanging() && !isActing(),
    advance(milliseconds) {
      ahead += milliseconds;
      for (const [id, { due, run }] of [...held]) if (due <= Date.now() && held.delete(id)) run();
    },
  };
})();
