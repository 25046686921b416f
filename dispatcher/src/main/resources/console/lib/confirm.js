import { html, useLayoutEffect, useRef, useState } from './preact.js';
import { asError } from './query.js';
import { Notice } from './ui.js';

/**
 * @typedef {object} Action
 * @property {string} label the text of the button, and of the button that confirms
 * @property {string} [confirmLabel] replaces `label` on the button that confirms
 * @property {string} title the dialog's question
 * @property {(fields: FormData) => Promise<unknown>} run performs the action; the dialog shows its error
 * @property {() => void} [onDone] called after `run` has succeeded, usually a query's `reload`
 * @property {boolean} [danger] whether the action cannot be undone
 * @property {boolean} [small] whether the button is in a table row
 * @property {import('preact').ComponentChildren} children the consequences, and any named input fields
 */

/**
 * A button that asks for confirmation before it runs an action.
 * @param {Action} props
 */
export function ConfirmButton(props) {
  // The dialog keeps the action that it was opened with, so that a refresh cannot change what the user confirms.
  const [action, setAction] = useState(/** @type {Action | undefined} */ (undefined));
  return html`<button type="button" class=${props.small ? 'small' : ''} onClick=${() => setAction(props)}>${props.label}</button>
    ${action && html`<${Dialog} ...${action} onClose=${() => setAction(undefined)} />`}`;
}

/** @param {Action & {onClose: () => void}} props */
function Dialog({ label, confirmLabel = label, title, run, onDone, danger, children, onClose }) {
  const dialog = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState('');
  useLayoutEffect(() => dialog.current?.showModal(), []);

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  async function submit(event) {
    event.preventDefault();
    setBusy(true);
    try {
      await run(new FormData(event.currentTarget));
      dialog.current?.close();
      onDone?.();
    } catch (failure) {
      setError(asError(failure).message);
      setBusy(false);
    }
  }

  return html`<dialog ref=${dialog} aria-label=${title} onClose=${onClose}>
    <form class="stack" onSubmit=${submit}>
      <h2>${title}</h2>
      <div class="dialog-body">${children}</div>
      ${error && html`<${Notice} tone="bad">${error}<//>`}
      <div class="row end">
        <button type="button" onClick=${() => dialog.current?.close()}>Close</button>
        <button type="submit" class=${danger ? 'danger' : 'primary'} disabled=${busy}>${confirmLabel}</button>
      </div>
    </form>
  </dialog>`;
}
