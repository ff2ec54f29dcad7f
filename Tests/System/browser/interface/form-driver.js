// Opens generated forms in the present page, and types into them. One call does a whole step, because there are many.
const base = document.querySelector('script[type=module]').src;
const load = (file) => import(new URL(file, base));
const files = ['parts/forms/object-form.js', 'lib/signals.js', 'parts/forms/kinds.js'];

return Promise.all(files.map(load)).then(([{ objectForm }, { scoped }, { kindAt }]) => {
  let [element, end, outcome] = [null, () => {}, null];
  const all = (selector) => [...element.querySelectorAll(selector)];
  const problem = () =>
    all('.problem, [role=alert]').map((one) => `${one.closest('.field')?.dataset.field}: ${one.textContent}`)[0];
  const until = async (found) => {
    while (!found()) await new Promise((resolve) => setTimeout(resolve, 5));
    return found();
  };
  const type = (input, value) => {
    input[input.type === 'checkbox' ? 'checked' : 'value'] = value;
    input.dispatchEvent(new Event('input', { bubbles: true }));
  };

  window.driver = {
    /** Returns the fields that can be changed. */
    async open(options) {
      end();
      [element, end] = scoped(() => objectForm({ ...options, saved: ({ status }) => (outcome = status) }));
      document.querySelector('main').replaceChildren(element);
      await until(() => all('.skeleton').length === 0);
      if (problem()) throw new Error(problem());
      return all('[data-field]:not([hidden]):has(:enabled)').map((one) => one.dataset.field);
    },
    /** Also enters those of the secrets that the form asks for. */
    type(name, value, secrets) {
      type(all(`[data-field=${name}] :is(input, select, textarea)`)[0], value);
      for (const input of all('[placeholder^="Enter it again"]')) type(input, secrets[input.parentNode.dataset.field]);
    },
    /** Returns the status of the response, or the form's error. */
    save() {
      outcome = null;
      all('form')[0].requestSubmit();
      return until(() => outcome ?? problem());
    },
    async code() {
      all('.as-code')[0].open = true;
      await until(() => all('.as-code .command').length);
      return all('.as-code .command > code').map((one) => one.textContent);
    },
    cautions: () =>
      all('.as-code .caution')
        .map((one) => one.textContent)
        .join(' '),
    withoutPage: (routes) => routes.filter(([mount, path]) => !kindAt(mount, path)?.kind.text).map(([, path]) => path),
  };
});
